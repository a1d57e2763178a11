namespace Strongroom.Deployment.Procedures.Reporting;

/// <summary>
/// Creates the commands of <c>strongroom</c> that are shown as the next step. Users can copy and run them, wherever DIR is and however the program was found.
/// </summary>
public static class OwnCommand
{
    public const string DirectoryVariable = "STRONGROOM_DIR";

    /// <summary>How the user calls <c>strongroom</c>. The program sets this once, when it starts.</summary>
    public static string Program { get; set; } = "strongroom";

    /// <summary>Rewrites the words of a command line in the present spelling. The program sets this once, when it starts.</summary>
    public static Func<string[], string[]> Respell { get; set; } = words => words;

    /// <summary>Returns a journal's command in today's spelling. The journal keeps the spelling of 0.10.0.</summary>
    public static string Stored(string directory, string command, string[] options) =>
        string.Join(' ', Respell([.. command.Split(' '), "--dir", directory, .. options]).Prepend(Program).Select(ShellWord.Quote));

    /// <summary>Returns a command such as <c>strongroom cluster csr show --dir /srv/strongroom --out cluster.csr</c>.</summary>
    /// <param name="options">The names and values of options. Values are quoted if a shell needs it.</param>
    public static string In(Layout layout, string command, params IEnumerable<string> options) => Of(command, ["--dir", layout.Root, .. options]);

    /// <summary>Returns a command for which --dir is not added automatically.</summary>
    public static string Of(string command, params IEnumerable<string> options) =>
        string.Join(' ', [ShellWord.Quote(Program), command, .. options.Select(ShellWord.Quote)]);

    /// <summary>
    /// Returns a command for another machine, where the program may have another path. The command takes DIR from the variable that DIR/env exports there. If
    /// the variable is not set, DIR is the same folder as on this machine.
    /// </summary>
    /// <param name="here">The path of DIR on this machine.</param>
    public static string Elsewhere(string here, string command, params IEnumerable<string> options) =>
        string.Join(' ', ["strongroom", command, "--dir", FormatRemoteDirectory(here), .. options.Select(ShellWord.Quote)]);

    // Returns "${STRONGROOM_DIR:-here}". If the path has a character that would break this, returns the quoted path.
    private static string FormatRemoteDirectory(string here) =>
        here.AsSpan().ContainsAny("\"$`\\}") ? ShellWord.Quote(here) : $"\"${{{DirectoryVariable}:-{here}}}\"";
}
