namespace Strongroom.Audit;

/// <summary>Why the events of a <see cref="LogGap"/> are missing. The names are part of the JSON output.</summary>
public enum GapCause
{
    /// <summary>They may exist, but their machine or the repository can't be read from here now.</summary>
    Unreachable,

    /// <summary>Their retention has ended.</summary>
    Expired,

    /// <summary>They were deleted before their retention had ended.</summary>
    Deleted,

    /// <summary>The uses of keys were deleted to make room. The management events are still there.</summary>
    UsesDeleted,

    /// <summary>Their file is not as it was written.</summary>
    Damaged,

    /// <summary>They were never stored, or were lost with their machine.</summary>
    Lost,

    /// <summary>Their machine is gone or silent, and its last moments may not have reached the repository.</summary>
    UnknownEnd,

    /// <summary>They are only seconds old, and their machine has not sent them yet.</summary>
    Pending,
}
