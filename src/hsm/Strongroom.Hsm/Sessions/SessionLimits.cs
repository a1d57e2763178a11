namespace Strongroom.Hsm.Sessions;

/// <summary>Limits for the state of instances, so that no client can use up the HSM's memory.</summary>
internal static class SessionLimits
{
    public const int Instances = 16_384;

    /// <summary>Maximum number of sessions of one instance. (In CloudHSM: 1,024.)</summary>
    public const int SessionsPerInstance = 4_096;

    /// <summary>Maximum number of sessions of all instances together.</summary>
    public const int Sessions = 262_144;

    public const int ObjectsPerInstance = 16_384;

    /// <summary>Maximum number of session objects of all instances together.</summary>
    public const int Objects = 262_144;

    /// <summary>Maximum number of operations in several parts of all instances together.</summary>
    public const int Operations = 65_536;

    /// <summary>Maximum bytes of all <see cref="KeptReplies"/> together.</summary>
    public const int KeptOutput = 128 << 20;

    public const int RepliesPerSession = 256;

    /// <summary>Number of replies that an instance keeps for requests without a session.</summary>
    public const int RepliesPerInstance = 8;

    /// <summary>Maximum number of cancelled creations that an instance remembers.</summary>
    public const int CancelledCreations = 4_096;

    /// <summary>How long an instance without connections is kept, so that a client that connects again finds its sessions.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromMinutes(1);

    /// <summary>The same for an instance with session objects or operations whose last connection the HSM has ended.</summary>
    public static readonly TimeSpan CutOffLinger = TimeSpan.FromDays(1);
}
