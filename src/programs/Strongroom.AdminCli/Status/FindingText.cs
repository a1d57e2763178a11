using Strongroom.Deployment.Health.Findings;

namespace Strongroom.AdminCli.Status;

/// <summary>Prints findings for people.</summary>
internal static class FindingText
{
    // These warnings say that a part does not serve. Scripts read that from the same stream as faults.
    private static readonly FindingKind[] Outages = [FindingKind.OtherHsmSealed, FindingKind.EtcdMemberDown];

    /// <param name="printFault">Prints faults and outages. All other findings go to standard error.</param>
    public static void Show(IEnumerable<Finding> findings, Action<string> printFault)
    {
        foreach (var (kind, text) in Format(findings))
        {
            Action<string> print = kind.Severity == Severity.Fault || Outages.Contains(kind) ? printFault : Screen.Warning;
            Array.ForEach(text.Split('\n'), print);
        }
    }

    /// <summary>Groups the findings by kind and remedy. A group's text has one line each, then the remedy.</summary>
    public static IEnumerable<(FindingKind Kind, string Text)> Format(IEnumerable<Finding> findings) =>
        from finding in findings
        let line = $"{finding.Kind.SeverityName} [{finding.Kind.Code}] {WithFullStop(TerminalText.Message(finding.Text).TrimEnd('.'))}"
        group line by (finding.Kind, finding.Remedy) into causes
        let remedyLines = causes.Key.Remedy!.Split('\n').Select(IndentRemedyLine)
        select (causes.Key.Kind, string.Join('\n', causes.Concat(remedyLines)));

    // A command gets no full stop, because people would copy it with the command.
    private static string WithFullStop(string cause)
    {
        var endsWithCommand = cause.Split(". ")[^1].Contains(": strongroom ", StringComparison.Ordinal);
        return endsWithCommand ? cause : $"{cause}.";
    }

    private static string IndentRemedyLine(string line)
    {
        string[] programs = [ShellWord.Quote(OwnCommand.Program), "systemctl", "kill", "rm"];
        var isCommand = programs.Any(program => line.StartsWith($"{program} ", StringComparison.Ordinal));
        return isCommand ? $"  $ {line}" : $"  {line}";
    }
}
