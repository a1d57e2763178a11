namespace Strongroom.Deployment.Health.Findings;

/// <summary>How urgent a finding is. Only this decides which outputs show it.</summary>
public enum Severity
{
    /// <summary>A check has found nothing. Only <c>doctor</c> shows this.</summary>
    Ok,

    /// <summary>The set-up could be better. Only <c>doctor</c> shows this.</summary>
    Advice,

    /// <summary>Operators should know it, but need not act. It raises no alert.</summary>
    Note,

    /// <summary>A person should act before something fails. It raises an alert.</summary>
    Warning,

    /// <summary>Something does not work, or would fail in a restart or a restore. It raises an alert, and commands exit with 1.</summary>
    Fault,
}
