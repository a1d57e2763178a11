using System.Globalization;
using System.Net;

namespace Strongroom.Evidence.Output;

/// <summary>Writes evidence.html: one page for the screen and for printing, without scripts or other files.</summary>
internal static class EvidencePage
{
    // Browsers become slow with longer tables. evidence.json has everything.
    private const int MaxRows = 2000;
    private const int MaxEntries = 10;

    private const string Head = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <style>
        body { font: 15px/1.45 system-ui, sans-serif; color: #1a1a1a; background: #fff; max-width: 66rem; margin: 2rem auto; padding: 0 1rem; }
        h2 { margin: 2rem 0 .4rem; font-size: 1.2em; break-after: avoid; }
        table { border-collapse: collapse; width: 100%; }
        th, td { text-align: left; vertical-align: top; padding: .3em .6em .3em 0; border-bottom: 1px solid #ccc; overflow-wrap: anywhere; }
        th { white-space: nowrap; }
        tr { break-inside: avoid; }
        th:first-child { width: 3.5em; }
        th:nth-child(3) { width: 6em; }
        th:nth-child(4) { width: 12.5em; }
        code { font-size: .85em; }
        strong { color: #a30000; }
        a { color: inherit; }
        @page { margin: 16mm; }
        @media print { body { font-size: 9.5pt; margin: 0; max-width: none; } a { text-decoration: none; } }
        </style>
        """;

    private const string Explanation = """
        <h2>How to read and verify this page</h2>
        <p>Each statement has a basis:</p>
        <ul>
        <li><b>log</b>: the HSMs' signed audit logs prove it. An entry is named by its HSM and its number.</li>
        <li><b>observed</b>: the state when the evidence was collected. The entries show how this state came about.</li>
        <li><b>kms-log</b>: the KMS's trail, which the HSMs have signed. The entries show the HSM's part of the call.</li>
        </ul>
        <p>Get the root certificate <code>owner-root.crt</code> from the people who hold the ceremony's roots. Then run these commands in this folder.
        They need no network.</p>
        <ol>
        <li><code>bash verify.sh ROOT-CERTIFICATE</code> shows which admin wrote the folder and when, and checks that no file was changed.</li>
        <li><code>python3 verify-logs.py ROOT-CERTIFICATE</code> compares every named entry with the signed logs, and finds entries that were left out.</li>
        </ol>
        """;

    public static void Write(Stream to, EvidenceReport report)
    {
        using var page = new StreamWriter(to, leaveOpen: true);
        page.WriteLine(Head);
        page.WriteLine($"<title>Evidence for {Escape(report.Cluster)}</title>\n<h1>Evidence for {Escape(report.Cluster)}</h1>");
        page.WriteLine($"<p>Period: {report.Period}.<br>Collected at {Period.Format(report.Collected)} by <code>strongroom evidence create</code>.</p>");
        if (report.Gaps.Count > 0)
        {
            var items = string.Concat(report.Gaps.Select(gap => $"<li>{Escape(gap)}</li>"));
            page.WriteLine($"<p><strong>This evidence is incomplete.</strong></p>\n<ul>{items}</ul>");
        }

        page.WriteLine("<table><thead><tr><th>No.<th>Section<th>Statements<th>Need attention</thead>");
        foreach (var (index, section) in report.Sections.Index())
        {
            var marked = section.Statements.Count(statement => statement.NeedsAttention);
            var markedCell = marked > 0 ? $"<strong>{marked}</strong>" : "0";
            page.WriteLine($"<tr><td>{index + 1}<td><a href=\"#{section.Name}\">{section.Title}</a><td>{section.Statements.Count}<td>{markedCell}");
        }

        page.WriteLine("</table>");
        page.WriteLine(Explanation);
        foreach (var (index, section) in report.Sections.Index())
        {
            Write(page, index + 1, section);
        }
    }

    private static void Write(StreamWriter page, int number, EvidenceSection section)
    {
        page.WriteLine($"<h2 id=\"{section.Name}\">{number}. {section.Title}</h2>");
        if (section.Statements.Count == 0)
        {
            page.WriteLine("<p>None.</p>");
            return;
        }

        if (section.Statements.Count > MaxRows)
        {
            page.WriteLine(
                $"<p><strong>This table shows only {MaxRows} of {section.Statements.Count} statements</strong>, and prefers those that need attention. evidence.json has all of them.</p>"
            );
        }

        page.WriteLine("<table><thead><tr><th>No.<th>Statement<th>Basis<th>Log entries</thead>");
        var attentionFirst = section.Statements.Index().OrderByDescending(row => row.Item.NeedsAttention);
        foreach (var (index, statement) in attentionFirst.Take(MaxRows).OrderBy(row => row.Index))
        {
            var entries = statement.Entries.Take(MaxEntries).Select(entry => $"<code>{Escape(EvidenceStatement.NameOf(entry))}</code>");
            var more = statement.Entries.Count > MaxEntries ? $"<br>and {statement.Entries.Count - MaxEntries} more" : "";
            var mark = statement.NeedsAttention ? "<strong>Attention:</strong> " : "";
            page.WriteLine($"<tr><td>{number}.{index + 1}<td>{mark}{Escape(statement.Text)}<td>{statement.Basis}<td>{string.Join("<br>", entries)}{more}");
        }

        page.WriteLine("</table>");
    }

    // Users choose the labels of keys. Invisible characters in them could hide or reverse the text that follows.
    private static string Escape(string text)
    {
        static bool IsInvisible(char c) => char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format;
        return WebUtility.HtmlEncode(string.Concat(text.Select(c => IsInvisible(c) ? '\uFFFD' : c)));
    }
}
