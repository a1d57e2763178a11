namespace Strongroom.Migration;

/// <summary>The outcome of a migration for one object. The names appear in the output.</summary>
public enum MoveOutcome
{
    /// <summary>The target now has a copy.</summary>
    Moved,

    /// <summary>The target already had a copy.</summary>
    Present,

    /// <summary>The target has a different key with the same names.</summary>
    Replaced,

    /// <summary>The object can't be moved. That is expected, but the other system is still needed.</summary>
    Stays,

    Failed,
}
