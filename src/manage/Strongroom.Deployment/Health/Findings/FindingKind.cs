namespace Strongroom.Deployment.Health.Findings;

/// <summary>A row of the table of findings. The manual's table is generated from these rows.</summary>
/// <param name="Code">Scripts, alert rules and other machines use it, so it never changes.</param>
/// <param name="Meaning">One sentence that anybody may read.</param>
/// <param name="Step">What to do. Most findings replace it by a command for their subject.</param>
public sealed partial record FindingKind(string Code, Severity Severity, string Meaning, string Step)
{
    /// <summary>The calls that fail on the finding's machine. Only these fail <c>ready</c> and the health URLs.</summary>
    public Calls Stops { get; private init; }

    /// <summary>Whether all machines usually report it together, so that it counts only once.</summary>
    public bool IsShared { get; private init; }

    /// <summary>The alert that it raises. Null if no person is needed.</summary>
    public string? Alert { get; private init; }

    public string SeverityName => Severity.ToString().ToLowerInvariant();

    /// <summary>The meaning, as a part of another sentence.</summary>
    public string Clause => char.ToLowerInvariant(Meaning[0]) + Meaning[1..^1];

    /// <returns>Null for a code of a later release.</returns>
    public static FindingKind? Find(string? code) => Rows.Find(kind => kind.Code == code);

    private static FindingKind Fault(
        string code,
        string meaning,
        string step,
        string alert = "StrongroomFault",
        Calls stops = Calls.None,
        bool isShared = false
    ) =>
        Add(
            new(code, Severity.Fault, meaning, step)
            {
                Alert = alert,
                Stops = stops,
                IsShared = isShared,
            }
        );

    private static FindingKind Warning(string code, string meaning, string step, string alert = "StrongroomWarning", bool isShared = false) =>
        Add(new(code, Severity.Warning, meaning, step) { Alert = alert, IsShared = isShared });

    private static FindingKind Note(string code, string meaning, string step) => Add(new(code, Severity.Note, meaning, step));

    private static FindingKind Advice(string code, string meaning, string step) => Add(new(code, Severity.Advice, meaning, step));

    private static FindingKind Add(FindingKind kind)
    {
        Rows.Add(kind);
        return kind;
    }
}
