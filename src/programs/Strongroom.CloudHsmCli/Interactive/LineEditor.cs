namespace Strongroom.CloudHsmCli.Interactive;

/// <summary>Reads a line on a terminal with editing, history and completion.</summary>
/// <param name="history">The lines typed before. The caller adds new lines, because a command may consist of several lines.</param>
/// <param name="complete">Returns the words that are possible at the cursor. Its argument is the text before the cursor.</param>
internal sealed class LineEditor(History history, Func<string, IReadOnlyList<string>> complete)
{
    /// <summary>Returns the line that the user types. Returns null at the end of the input (Ctrl-D on an empty line).</summary>
    public string? Read(string prompt)
    {
        Console.TreatControlCAsInput = true;
        try
        {
            var line = new EditedLine(history);
            Draw(prompt, line);
            while (true)
            {
                var key = Console.ReadKey(intercept: true);
                var control = key.Modifiers.HasFlag(ConsoleModifiers.Control);
                switch (key.Key)
                {
                    case ConsoleKey.Enter:
                        Console.Out.WriteLine();
                        return line.Text;
                    case ConsoleKey.D when control && line.Text.Length == 0:
                        Console.Out.WriteLine();
                        return null;
                    case ConsoleKey.C when control:
                        Console.Out.WriteLine("^C");
                        line = new EditedLine(history);
                        break;
                    case ConsoleKey.L when control:
                        Console.Clear();
                        break;
                    case ConsoleKey.Tab:
                        Complete(line);
                        break;
                    default:
                        line.Apply(key);
                        break;
                }

                Draw(prompt, line);
            }
        }
        finally
        {
            Console.TreatControlCAsInput = false;
        }
    }

    private void Complete(EditedLine line)
    {
        var before = line.Text[..line.Cursor];
        var typed = before[(before.LastIndexOf(' ') + 1)..];
        var choices = complete(before).Where(choice => choice.StartsWith(typed, StringComparison.Ordinal)).ToArray();
        if (choices.Length == 0)
        {
            return;
        }

        var commonPrefix = choices.Aggregate(static (a, b) => a[..a.AsSpan().CommonPrefixLength(b)]);
        line.Insert(commonPrefix[typed.Length..] + (choices.Length == 1 ? " " : ""));
        if (choices.Length > 1 && commonPrefix.Length == typed.Length)
        {
            Console.Out.WriteLine();
            Console.Out.WriteLine(string.Join("  ", choices));
        }
    }

    // Redraws the line. ESC [J erases to the end of the screen, and ESC [nD moves the cursor n columns left.
    private static void Draw(string prompt, EditedLine line)
    {
        var afterCursor = line.Text.Length - line.Cursor;
        var moveLeft = afterCursor > 0 ? $"\e[{afterCursor}D" : "";
        Console.Out.Write($"\r\e[J{prompt}{line.Text}{moveLeft}");
    }
}
