using System.Globalization;
using System.Text.RegularExpressions;

namespace Strongroom.WebConsole.Markup;

internal static partial class Parts
{
    /// <summary>Forces an interpolated string to be Html where the compiler would otherwise choose string.</summary>
    public static Html H(Html html) => html;

    public static Html Join(params IEnumerable<Html?> parts) => $"{parts}";

    public static Html? When(bool condition, Html html) => condition ? html : null;

    public static Html Card(string title, Html? body, params Html?[] actions) =>
        $"""<section class="card"><header><h2>{title}</h2><div class="actions">{actions}</div></header>{body}</section>""";

    /// <summary>A card whose data needs a permission of its own. A refusal is shown in the card, and the rest of the page still works.</summary>
    public static async Task<Html> CardAsync(string title, Func<Task<Html>> body, params Html?[] actions)
    {
        try
        {
            return Card(title, await body(), actions);
        }
        catch (RefusedException refusal)
        {
            return Card(title, Refusal(refusal, "quiet"), actions);
        }
    }

    public static Html Columns(params Html?[] cards) => $"""<div class="columns">{cards}</div>""";

    /// <summary>Names with values. Facts without a value are left out.</summary>
    public static Html Facts(params IEnumerable<(string Name, Html? Value)> facts)
    {
        var rows = facts
            .Where(fact => fact.Value?.ToString().Length > 0)
            .Select(fact => H($"""<div data-label="{fact.Name}"><dt>{fact.Name}</dt><dd>{fact.Value}</dd></div>"""));
        return $"""<dl class="facts">{rows}</dl>""";
    }

    public static Html Table(string[] headings, IEnumerable<Html?[]> rows, string empty, Func<string, Html>? header = null)
    {
        var lines = rows.Select(row => H($"<tr>{row.Zip(headings, Cell)}</tr>")).ToList();
        return lines.Count == 0
            ? H($"""<p class="empty">{empty}</p>""")
            : H($"""<table><thead><tr>{headings.Select(header ?? Header)}</tr></thead><tbody>{lines}</tbody></table>""");

        static Html Cell(Html? cell, string heading) => $"""<td data-label="{heading}"><div>{cell}</div></td>""";
    }

    public static Html Header(string heading) => $"""<th scope="col">{heading}</th>""";

    public static Html Actions(params Html?[] actions) => $"""<div class="actions">{actions}</div>""";

    public static Html Link(string address, string text) => $"""<a href="{address}">{text}</a>""";

    public static Html LinkButton(string address, string text, string style = "") => $"""<a class="button {style}" href="{address}">{text}</a>""";

    /// <summary>Returns an address relative to the console's public address. Empty parameters are left out.</summary>
    public static string To(string path, params (string Name, string? Value)[] query)
    {
        var given = query.Where(pair => !string.IsNullOrEmpty(pair.Value));
        var text = string.Join('&', given.Select(pair => $"{pair.Name}={Uri.EscapeDataString(pair.Value!)}"));
        return text.Length > 0 ? path + "?" + text : path;
    }

    public static string To(string path, string id) => To(path, ("id", id));

    /// <summary>A value with a button that copies it.</summary>
    public static Html? Id(string text) =>
        When(text.Length > 0, $"""<span class="id"><code>{text}</code><button type="button" class="copy" aria-label="Copy {text}"></button></span>""");

    /// <summary>The beginning of a long id. The button copies all of it.</summary>
    public static Html ShortId(string text) => $"""<span class="short" title="{text}">{Id(text)}</span>""";

    public static Html Code(string text) =>
        $"""<div class="id block"><pre><code>{text}</code></pre><button type="button" class="copy" aria-label="Copy this text"></button></div>""";

    /// <summary>A time in UTC. The script replaces it by the time in the reader's zone.</summary>
    /// <param name="style">"seconds" adds the seconds. "clock" leaves out the date.</param>
    public static Html? Time(DateTimeOffset? time, string style = "")
    {
        var format = style switch
        {
            "seconds" => "yyyy-MM-dd HH:mm:ss",
            "clock" => "HH:mm",
            _ => "yyyy-MM-dd HH:mm",
        };
        return When(time is not null, $"""<time class="{style}" datetime="{Print("yyyy-MM-ddTHH:mm:ssZ")}">{Print(format)} UTC</time>""");

        string? Print(string form) => time?.UtcDateTime.ToString(form, CultureInfo.InvariantCulture);
    }

    public static string Ago(DateTimeOffset time, DateTimeOffset now) =>
        (now - time) switch
        {
            { TotalMinutes: < 1 } => "Just now",
            { TotalHours: < 1 } passed => Count(passed.Minutes, "minute") + " ago",
            { TotalDays: < 1 } passed => Count(passed.Hours, "hour") + " ago",
            var passed => Count(passed.Days, "day") + " ago",
        };

    public static Html Quiet(string text) => $"""<span class="muted">{text}</span>""";

    public static Html Below(Html? main, string detail) => $"""{main}{When(detail.Length > 0, $"<div class=\"muted\">{detail}</div>")}""";

    public static Html Hint(Html text) => $"""<p class="muted">{text}</p>""";

    public static string Count(double number) => number.ToString("#,0.##", CultureInfo.InvariantCulture);

    public static string Count(double number, string thing) => $"{Count(number)} {thing}{(number == 1 ? "" : "s")}";

    /// <summary>Spells the APIs' states in one way: both PendingDeletion and PENDING_DELETION become "Pending deletion".</summary>
    public static string Words(string state) => state.Length <= 2 ? state : state[0] + WordBreak().Replace(state[1..], " ").ToLowerInvariant();

    public static Html Badge(string state) =>
        Badge(
            Words(state),
            state.ToUpperInvariant() switch
            {
                "ENABLED" or "ACTIVE" or "READY" or "CONNECTED" or "OK" or "SERVING" or "HEALTHY" or "BACKED UP" => "good",
                "DEGRADED" or "FAILED" or "DOWN" or "LOCKED" or "UNAVAILABLE" or "SEALED" => "bad",
                "DISABLED" or "DISCONNECTED" or "DELETED" or "INACTIVE" or "ENROLLED" or "UNKNOWN" => "quiet",
                _ => "warn",
            }
        );

    public static Html Badge(string text, string tone) => $"""<span class="badge {tone}">{text}</span>""";

    /// <param name="tone">good, warn, bad or quiet.</param>
    public static Html Notice(string tone, Html body) => $"""<div class="notice {tone}">{body}</div>""";

    /// <summary>Shows a refusal with its code, except for a PKCS#11 code (CKR), which is only for the log.</summary>
    public static Html Refusal(RefusedException refusal, string tone = "bad")
    {
        var request = When(refusal.Request.Length > 0, $" · request {Id(refusal.Request)}");
        var hasCode = refusal.Code.Length > 0 && !refusal.Code.StartsWith("CKR ", StringComparison.Ordinal);
        return Notice(tone, $"""<p>{refusal.Message}</p>{When(hasCode, $"<p class=\"muted\">{refusal.Code}{request}</p>")}""");
    }

    public static Html Tabs(string current, params (string Name, string Address)[] tabs) =>
        $"""<nav class="tabs" aria-label="Parts of this page">{tabs.Select(tab => NavigationLink(tab.Address, tab.Name, tab.Name == current))}</nav>""";

    public static Html NavigationLink(string address, string text, bool isCurrent) =>
        $"""<a href="{address}"{When(isCurrent, $" aria-current=\"page\"")}>{text}</a>""";

    /// <summary>Links to the first and the next page of a list. Either may be null.</summary>
    public static Html? Pager(string? first, string? next)
    {
        var firstLink = first is null ? null : LinkButton(first, "First page");
        var nextLink = next is null ? null : LinkButton(next, "Next page");
        return When(first is not null || next is not null, $"""<div class="actions pager">{firstLink}{nextLink}</div>""");
    }

    [GeneratedRegex("_|(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordBreak();
}
