namespace Strongroom.CloudHsmCli.Interactive;

/// <summary>The line being typed, with cursor and history. It uses no terminal, so tests can type into it.</summary>
internal sealed class EditedLine(History history)
{
    private int _historyIndex = history.Count;
    private string _draft = "";

    public string Text { get; private set; } = "";

    public int Cursor { get; private set; }

    /// <summary>Applies a key that edits the line. Other keys are ignored.</summary>
    public void Apply(ConsoleKeyInfo key)
    {
        var control = key.Modifiers.HasFlag(ConsoleModifiers.Control);
        switch (key.Key)
        {
            case ConsoleKey.Backspace when Cursor > 0:
                Replace(Text.Remove(Cursor - 1, 1), Cursor - 1);
                break;
            case ConsoleKey.Delete when Cursor < Text.Length:
                Replace(Text.Remove(Cursor, 1), Cursor);
                break;
            case ConsoleKey.LeftArrow:
            case ConsoleKey.B when control:
                Cursor = Math.Max(0, Cursor - 1);
                break;
            case ConsoleKey.RightArrow:
            case ConsoleKey.F when control:
                Cursor = Math.Min(Text.Length, Cursor + 1);
                break;
            case ConsoleKey.Home:
            case ConsoleKey.A when control:
                Cursor = 0;
                break;
            case ConsoleKey.End:
            case ConsoleKey.E when control:
                Cursor = Text.Length;
                break;
            case ConsoleKey.UpArrow:
                Recall(_historyIndex - 1);
                break;
            case ConsoleKey.DownArrow:
                Recall(_historyIndex + 1);
                break;
            case ConsoleKey.U when control:
                Replace(Text[Cursor..], 0);
                break;
            case ConsoleKey.K when control:
                Replace(Text[..Cursor], Cursor);
                break;
            case ConsoleKey.W when control:
                var start = Text.AsSpan(0, Cursor).TrimEnd().LastIndexOf(' ') + 1;
                Replace(Text.Remove(start, Cursor - start), start);
                break;
            default:
                if (!char.IsControl(key.KeyChar))
                {
                    Insert(key.KeyChar.ToString());
                }

                break;
        }
    }

    public void Insert(string text) => Replace(Text.Insert(Cursor, text), Cursor + text.Length);

    private void Replace(string text, int cursor)
    {
        Text = text;
        Cursor = cursor;
    }

    // Shows a line of the history. The index history.Count stands for the line that the user was typing.
    private void Recall(int index)
    {
        if (index < 0 || index > history.Count)
        {
            return;
        }

        if (_historyIndex == history.Count)
        {
            _draft = Text;
        }

        _historyIndex = index;
        var text = index == history.Count ? _draft : history[index];
        Replace(text, text.Length);
    }
}
