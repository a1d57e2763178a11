using DiffPlex.DiffBuilder;
using DiffPlex.DiffBuilder.Model;

namespace Strongroom.WebConsole.Markup;

/// <summary>The changed lines of a text, with the line numbers of its new version.</summary>
internal static class TextDiff
{
    // The time grows with the square of the number of lines.
    private const int MaxLines = 5000;
    private const int Context = 3;

    public static Html Of(string before, string after)
    {
        if (Math.Max(before.AsSpan().Count('\n'), after.AsSpan().Count('\n')) > MaxLines)
        {
            return Hint($"Texts of more than {Count(MaxLines)} lines are not compared.");
        }

        var lines = InlineDiffBuilder.Diff(before.TrimEnd(), after.TrimEnd(), ignoreWhiteSpace: true).Lines;
        return lines.Exists(IsChanged) ? H($"""<div class="diff">{lines.Select(Line)}</div>""") : Hint("The text has not changed.");

        // Unchanged lines are shown only near a change. One ellipsis stands for each run of hidden lines.
        bool IsShown(int index) => lines.Take(Math.Max(0, index - Context)..(index + Context + 1)).Any(IsChanged);

        Html? Line(DiffPiece line, int index) =>
            line.Type switch
            {
                ChangeType.Inserted => H($"""<ins class="good"><span>{line.Position ?? 0} +</span><code>{line.Text}</code></ins>"""),
                ChangeType.Deleted => H($"""<del class="bad"><span>−</span><code>{line.Text}</code></del>"""),
                _ when IsShown(index) => H($"<div><span>{line.Position ?? 0}  </span><code>{line.Text}</code></div>"),
                _ => When(index == 0 || IsShown(index - 1), $"<div><span>…  </span></div>"),
            };
    }

    private static bool IsChanged(DiffPiece line) => line.Type != ChangeType.Unchanged;
}
