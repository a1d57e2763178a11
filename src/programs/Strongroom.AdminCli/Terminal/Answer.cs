using Strongroom.Audit;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Applies the rule of <see cref="Completeness"/> to the running command.</summary>
internal static class Answer
{
    private static readonly AsyncLocal<Completeness?> Current = new();

    /// <summary>Runs a command. If it succeeds although its answer lacks something, the exit code is 2.</summary>
    public static async Task<int> RunAsync(Func<Task<int>> command)
    {
        var completeness = new Completeness(Screen.Warning);
        Current.Value = completeness; // an AsyncLocal, so it is reset when this method returns
        var code = await command();
        return code == 0 ? completeness.ExitCode : code;
    }

    /// <inheritdoc cref="Completeness.Lacks"/>
    public static void Lacks(string what) => Current.Value!.Lacks(what);

    /// <summary>Reports the gaps of a log, as sentences or as lines of JSON.</summary>
    public static void Lacks(IEnumerable<LogGap> gaps, bool asJson)
    {
        foreach (var gap in gaps)
        {
            Lacks(asJson ? TerminalText.Json(gap.ToJsonLine()) : gap.Text);
        }
    }
}
