namespace Strongroom.WebConsole.Markup;

/// <summary>The markup around every page. The base element makes all links relative to the console's public address.</summary>
internal static class Frame
{
    // The menu has only the sections whose permission the person may have.
    private static readonly (string Name, string Address, string? Permission)[] Sections =
    [
        ("Overview", "./", null),
        ("Clusters", "clusters", "cloudhsm:DescribeClusters"),
        ("KMS keys", "keys", null),
        ("Use a key", "use", null),
        ("Key stores", "stores", "kms:DescribeCustomKeyStores"),
        ("KMIP", "kmip", "kms:ListKmipClients"),
        ("Key rules", "rules", "kms:ListKeys"),
        ("People and programs", "people", "iam:ListUsers"),
        ("Activity", "activity", "cloudtrail:LookupEvents"),
    ];

    public static async Task<Html> OfAsync(Page page, Visit visit)
    {
        if (!visit.IsLoggedIn || page.Section.Length == 0)
        {
            return RenderDocument(RenderBodyWithoutMenu(page), page, visit);
        }

        var section = Array.Find(Sections, row => row.Name == page.Section);
        var regions = await RegionMenu.OfAsync(visit, section.Address);
        return RenderDocument(RenderBodyWithMenu(page, visit, regions, await MenuAsync(page, visit)), page, visit);
    }

    public static bool IsSection(string address) => Array.Exists(Sections, section => section.Address == address);

    private static Task<Html?[]> MenuAsync(Page page, Visit visit) =>
        Task.WhenAll(
            Sections.Select(async section =>
            {
                var isCurrent = section.Name == page.Section;
                var isOffered = section.Permission is null || isCurrent || await visit.MayAsync(section.Permission);
                return When(isOffered, NavigationLink(section.Address, section.Name, isCurrent));
            })
        );

    private static Html RenderDocument(Html body, Page page, Visit visit) =>
        $"""
            <!doctype html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{page.Title} · Strongroom</title><base href="{visit.Site.Settings.PublicAddress.AbsolutePath}">
            <link rel="icon" href="{Assets.AddressOf("icon.svg")}">{Assets.StyleSheets.Select(sheet => H($"<link rel=\"stylesheet\" href=\"{sheet}\">"))}
            <script src="{Assets.AddressOf("console.js")}" defer></script></head>
            {body}</html>
            """;

    private static Html Brand => $"""<span class="brand"><img src="{Assets.AddressOf("icon.svg")}" alt="" width="26" height="26">Strongroom</span>""";

    private static Html RenderBodyWithoutMenu(Page page) =>
        $"""<body class="outside"><main>{Brand}<div class="card"><h1>{page.Title}</h1>{page.Body}</div>{NoScript}</main></body>""";

    private static Html NoScript => $"<noscript>{Notice("warn", "The console's forms need JavaScript.")}</noscript>";

    private static Html? ShowUnanswered(Visit visit) =>
        visit.Unanswered.TryPeek(out var failure) ? Notice("warn", $"Parts of this page are unknown, and may be missing. {failure.Message}") : null;

    private static Html RenderBodyWithMenu(Page page, Visit visit, Html regions, Html?[] menu) =>
        $"""
            <body class="inside" data-idle="{visit.Site.Settings.IdleMinutes * 60}"><a class="skip" href="{visit.Address}#main">Skip to the content</a>
            <header class="side">{Brand}{regions}
            <nav aria-label="Sections">{menu}</nav>
            <div class="person">{Link("account", visit.Session.Person.Name)}{Form.Button("Log out", "logout")}</div></header>
            <main id="main" data-watch="{page.Watch}">{NoScript}
            <div id="idle" role="alert" hidden>{Notice(
                "warn",
                $"<p>Your session ends in two minutes.</p><button type=\"button\" id=\"stay\">Stay logged in</button>"
            )}</div>
            <header class="title"><div>{(page.Parent is { } parent ? H($"<div class=\"parent\">{Link(parent.Address, parent.Name)}</div>") : null)}
            <h1>{page.Title}</h1>{page.State}</div>{Actions(page.Actions)}</header>
            <div id="messages" role="status">{visit.Session.TakeMessage()}</div>
            {ShowUnanswered(visit)}{page.Body}
            {When(
                page.Commands.Length > 0,
                $"<details class=\"commands\"><summary>The same on the command line</summary>{page.Commands.Select(Code)}</details>"
            )}
            </main></body>
            """;
}
