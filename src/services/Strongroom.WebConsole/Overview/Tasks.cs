namespace Strongroom.WebConsole.Overview;

/// <summary>Links to the usual tasks of key administrators and auditors. A person sees only the tasks that their permissions allow.</summary>
internal static class Tasks
{
    private const string Events = "cloudtrail:LookupEvents";

    private static readonly (string Name, string Detail, string Address, string[] Permissions)[] All =
    [
        ("Create a key", "Choose its purpose and its users.", "keys/new", ["kms:CreateKey"]),
        ("Manage a key", "Give access, rotate, disable or delete.", "keys", ["kms:ListKeys", "kms:DescribeKey", "kms:DisableKey"]),
        ("See who can use a key", "Open the key, then its policy.", "keys", ["kms:ListKeys", "kms:DescribeKey", "kms:DescribeKeyAccess"]),
        ("Review policy changes", "See who changed which lines.", "activity?operation=KeyPolicy&show=changes", [Events]),
        ("Export a month of activity", "Download it as CSV or JSON.", "activity?hours=720&show=all", [Events]),
        ("Verify the log", "Check that no call was changed.", "activity", [Events, "strongroom:VerifyTrail"]),
    ];

    /// <summary>The card with the tasks that the person is permitted to do. Null if there are none.</summary>
    public static async Task<Html?> OfAsync(Visit visit)
    {
        string[] permissions = [.. All.SelectMany(task => task.Permissions).Distinct()];
        var answers = await Task.WhenAll(permissions.Select(name => visit.MayAsync(name)));
        var isPermitted = permissions.Zip(answers).ToDictionary();
        bool HasAll(string[] needed) => needed.All(name => isPermitted[name]);
        var allowed = All.Where(task => HasAll(task.Permissions));
        Html[] items = [.. allowed.Select(task => H($"<li>{Below(Link(task.Address, task.Name), task.Detail)}</li>"))];
        return When(items.Length > 0, Card("Your tasks", $"""<ul class="tasks">{items}</ul>"""));
    }
}
