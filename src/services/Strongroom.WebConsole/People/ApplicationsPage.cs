namespace Strongroom.WebConsole.People;

/// <summary>The list of <c>strongroom app list</c>.</summary>
internal static class ApplicationsPage
{
    private const int PageSize = 50;

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var list = await CardAsync("Applications", async () =>
        {
            var page = ListPage.Of(visit, PageSize);
            var text = visit["text"];
            var all = (await visit.CallAsync("strongroom", "ListApplications", [])).Items("Applications");
            var found = Array.FindAll(all, app => app.Text("Name").Contains(text, StringComparison.OrdinalIgnoreCase));
            var rows = found.Skip(page.Offset).Take(PageSize).Select(Row);
            var empty = all is [] ? "There are no applications yet. To create one, run: strongroom app create NAME" : "No application matches.";
            return Join(
                Form.Filter("applications", Field.Optional("Name", "text", text)),
                Table(["Application", "Crypto user", "IAM user", "Access keys"], rows, empty),
                page.Links(found.Length, "application", number => To("applications", ("text", text), ("page", number)))
            );
        });
        return new Page(PeoplePage.Section, PeoplePage.Section, Join(await PeoplePage.MenuAsync(visit, "Applications"), list))
        {
            Commands = ["strongroom app list"],
        };
    }

    private static Html?[] Row(JsonNode application) =>
        [
            Link(To("application", application.Text("Name")), application.Text("Name")),
            application["CryptoUser"] is null ? Quiet("No") : "Yes",
            application["IamUser"] is null ? Quiet("No") : "Yes",
            application.Text("AccessKeys"),
        ];
}
