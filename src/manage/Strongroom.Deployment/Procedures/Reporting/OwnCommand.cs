namespace Strongroom.Deployment.Procedures.Reporting;

/// <summary>
/// Creates the commands of <c>strongroom</c> that are shown as the next step. Users can copy and run them, wherever DIR is and however the program was found.
/// </summary>
public static class OwnCommand
{
    /// <summary>How the journal spells <c>--drill</c>, because 0.11.0 recognises a drill by this word.</summary>
    public const string StoredDrillOption = "--without-region-store";

    public const string DirectoryVariable = "STRONGROOM_DIR";

    /// <summary>How the user calls <c>strongroom</c>. The program sets this once, when it starts.</summary>
    public static string Program { get; set; } = "strongroom";

    /// <summary>Returns the command line that continues a command of the journal.</summary>
    public static string FromJournal(string directory, string command, string[] options) => Of(command, ["--dir", directory, .. options.Select(ToTypedOption)]);

    /// <summary>Returns a command such as <c>strongroom cluster csr show --dir /srv/strongroom --out cluster.csr</c>.</summary>
    /// <param name="options">The names and values of options. Values are quoted if a shell needs it.</param>
    public static string In(Layout layout, string command, params IEnumerable<string> options) => Of(command, ["--dir", layout.Root, .. options]);

    /// <summary>Returns a command line. Unlike <see cref="In"/>, this does not add --dir.</summary>
    public static string Of(string command, params IEnumerable<string> options) =>
        string.Join(' ', [ShellWord.Quote(Program), command, .. options.Select(ShellWord.Quote)]);

    /// <summary>
    /// Returns a command to run on another machine, where the program and DIR may have other paths. The command reads
    /// DIR from the variable STRONGROOM_DIR, and uses this machine's path as the default.
    /// </summary>
    /// <param name="here">The path of DIR on this machine.</param>
    public static string Elsewhere(string here, string command, params IEnumerable<string> options) =>
        string.Join(' ', ["strongroom", command, "--dir", FormatRemoteDirectory(here), .. options.Select(ShellWord.Quote)]);

    // The journals of 0.11.0 have these names for options of `restore`.
    private static string ToTypedOption(string stored) =>
        stored switch
        {
            "--from" => "--repository",
            "--key" => "--region-key",
            StoredDrillOption => "--drill",
            _ => stored,
        };

    // Returns "${STRONGROOM_DIR:-here}". If the path has a character that would break this, returns the quoted path.
    private static string FormatRemoteDirectory(string here) =>
        here.AsSpan().ContainsAny("\"$`\\}") ? ShellWord.Quote(here) : $"\"${{{DirectoryVariable}:-{here}}}\"";
}
