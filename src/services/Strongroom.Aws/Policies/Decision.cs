namespace Strongroom.Aws.Policies;

/// <summary>The result of evaluating policies for a call.</summary>
public enum Decision
{
    /// <summary>No statement allows the call, so it is refused.</summary>
    NotAllowed,

    /// <summary>A statement allows the call, and none denies it.</summary>
    Allowed,

    /// <summary>A statement denies the call. Statements that allow it have no effect.</summary>
    Denied,
}
