namespace Strongroom.Deployment;

/// <summary>Puts text into the command lines and files of a POSIX shell.</summary>
public static class ShellWord
{
    /// <summary>Quotes <paramref name="text"/> as one word.</summary>
    public static string Quote(string text)
    {
        var isPlain = text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || "/._-:=@%+,".Contains(c, StringComparison.Ordinal));
        return isPlain ? text : $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
    }
}
