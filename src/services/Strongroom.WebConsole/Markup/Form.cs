namespace Strongroom.WebConsole.Markup;

/// <summary>Forms. The script sends those that change something, and shows a refusal below the form. So typed text is never lost.</summary>
/// <remarks>The attribute data-needs names a button's action for <see cref="ForbiddenActions"/>. If it is empty, the form names the action.</remarks>
internal static class Form
{
    /// <param name="buttons">From <see cref="Submit"/>.</param>
    public static Html Of(string action, Html buttons, params Html?[] fields) =>
        $"""<form method="post" action="{action}">{fields}<div class="actions">{buttons}</div></form><div class="result" aria-live="polite"></div>""";

    /// <param name="style">primary, danger or empty.</param>
    /// <param name="action">The address to which this button submits the form. Null for the form's address.</param>
    public static Html Submit(string text, string style = "primary", string? action = null) =>
        $"""<button data-needs="{action}" class="{style}"{When(action is not null, $" formaction=\"{action}\"")}>{text}</button>""";

    /// <summary>A button that acts at once. For operations that are easy to undo.</summary>
    public static Html Button(string text, string action) =>
        $"""<form method="post" action="{action}" class="single"><button data-needs="">{text}</button></form>""";

    /// <summary>A link to a page with a form. It is disabled if the person may not submit that form.</summary>
    public static Html OnPage(string text, string address) => $"""<a data-needs="{address}" class="button primary" href="{address}">{text}</a>""";

    public static Html Download(string text, string address) => $"""<a data-needs="{address}" class="button" href="{address}">{text}</a>""";

    public static Html Dialog(string text, string title, string action, params Html?[] fields) => Dialog(text, style: "", title, action, fields);

    /// <summary>Like <see cref="Dialog(string, string, string, Html[])"/>, for operations that destroy something or take access away.</summary>
    public static Html Danger(string text, string title, string action, params Html?[] fields) => Dialog(text, "danger", title, action, fields);

    /// <summary>The filters of a list. They become part of the address, so that people can share it.</summary>
    public static Html Filter(string action, params Html?[] fields) =>
        $"""<form class="filter" action="{action}" role="search">{fields}<button>Search</button></form>""";

    private static Html Dialog(string text, string style, string title, string action, Html?[] fields) =>
        $"""
            <button data-needs="{action}" type="button" class="opens {style}" aria-haspopup="dialog">{text}</button><dialog aria-label="{title}"><h2>{title}</h2>
            {Of(action, $"{Submit(text, "primary " + style)}<button type=\"button\" class=\"closes\">Cancel</button>", fields)}</dialog>
            """;
}
