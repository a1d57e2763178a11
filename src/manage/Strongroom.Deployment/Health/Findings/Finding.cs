namespace Strongroom.Deployment.Health.Findings;

/// <summary>One statement about a deployment's health.</summary>
/// <param name="Text">The cause, as a clause that names the subject.</param>
/// <param name="Remedy">The next step. A command has a line of its own. Null for a check that has passed.</param>
public sealed record Finding(FindingKind Kind, string Subject, string Text, string? Remedy)
{
    /// <summary>Takes the next step from the table of kinds.</summary>
    public Finding(FindingKind kind, string subject, string text)
        : this(kind, subject, text, kind.Step) { }

    /// <summary>The name of the machine that has the problem. Null for this machine.</summary>
    public string? Machine { get; init; }

    /// <summary>One short sentence without causes, paths or commands, for the console's overview.</summary>
    public string Summary { get; init; } = Kind.Meaning;

    /// <inheritdoc cref="FindingKind.Stops"/>
    public Calls Stops { get; init; } = Kind.Stops;

    /// <summary>The cluster's id, if this finding is normal during that cluster's set-up.</summary>
    public string? NewCluster { get; init; }

    /// <summary>Whether the machine's other parts can do without its subject. It then explains none of their faults.</summary>
    public bool IsIsolated { get; init; }

    public bool IsFault => Kind.Severity == Severity.Fault;

    /// <summary>The error or the missing command behind it, if other rules can notice that too. Only the most severe kind with this origin is listed.</summary>
    internal string? Origin { get; init; }

    public static Finding Passed(string text) => new(FindingKind.Passed, Subject: "", text, Remedy: null);
}
