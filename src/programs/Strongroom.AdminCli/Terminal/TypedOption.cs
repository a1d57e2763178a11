namespace Strongroom.AdminCli.Terminal;

/// <summary>An option with its value, as it was typed. Each other word stands for itself, and <c>--</c> has all words after it.</summary>
internal sealed record TypedOption(string Name, string? Value, string[] Words)
{
    public const string EndOfOptions = "--";

    public bool IsFalse => bool.TryParse(Value, out var value) && !value;

    /// <summary>Groups the words as the parser does: an option takes the next word as its value, even if that looks like an option.</summary>
    public static List<TypedOption> Split(string[] words, Func<string, bool> takesValue)
    {
        List<TypedOption> typed = [];
        var rest = words;
        while (rest is not [])
        {
            var first = ReadFirst(rest, takesValue);
            typed.Add(first);
            rest = rest[first.Words.Length..];
        }

        return typed;
    }

    /// <summary>Returns the typed words with another option name. A suffix such as "=value" is kept.</summary>
    public string[] Rename(string name) => [name + Words[0][Name.Length..], .. Words[1..]];

    private static TypedOption ReadFirst(string[] words, Func<string, bool> takesValue)
    {
        if (words[0] == EndOfOptions)
        {
            return new(EndOfOptions, Value: null, words);
        }

        if (!words[0].StartsWith('-'))
        {
            return new(words[0], Value: null, words[..1]);
        }

        var parts = words[0].Split(['=', ':'], 2);
        if (parts is [_, not ""]) // --name=value or --name:value
        {
            return new(parts[0], parts[1], words[..1]);
        }

        // The next word is the value if the option needs one, or if it is a boolean, as in "--flag true".
        var hasNextWord = words is [_, not EndOfOptions, ..];
        var hasValue = hasNextWord && (takesValue(parts[0]) || bool.TryParse(words[1], out _));
        return hasValue ? new(parts[0], words[1], words[..2]) : new(parts[0], Value: null, words[..1]);
    }
}
