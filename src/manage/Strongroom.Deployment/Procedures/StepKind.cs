namespace Strongroom.Deployment.Procedures;

/// <summary>Says what a step leaves behind if the procedure ends after it.</summary>
public enum StepKind
{
    /// <summary>Nothing. It checks a condition, a password or the approvals. No check may follow a <see cref="Change"/>.</summary>
    Check,

    /// <summary>Nothing that needs the later steps. It starts a part, waits for one, or updates a file, and runs each time.</summary>
    Ensure,

    /// <summary>Something that the operator can delete without a loss, such as a blank HSM.</summary>
    Prepare,

    /// <summary>Something that can't be undone.</summary>
    Change,
}
