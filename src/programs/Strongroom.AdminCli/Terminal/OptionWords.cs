namespace Strongroom.AdminCli.Terminal;

/// <summary>Returns an option's name and value for another command line, or nothing if it has no value.</summary>
internal static class OptionWords
{
    public static string[] Of(Option option, string? value) => value is null ? [] : [option.Name, value];

    public static string[] Of(ParseResult parsed, Option<string?> option) => Of(option, parsed.GetValue(option));

    /// <summary>Makes the path absolute, because the other command may run in another folder.</summary>
    public static string[] OfPath(ParseResult parsed, Option<string?> option) =>
        parsed.GetValue(option) is { } path ? [option.Name, Path.GetFullPath(path)] : [];
}
