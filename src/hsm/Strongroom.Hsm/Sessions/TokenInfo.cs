namespace Strongroom.Hsm.Sessions;

/// <summary>The data for C_GetTokenInfo.</summary>
/// <param name="Label">The token label, "hsm1" as in CloudHSM.</param>
/// <param name="Model">At most 16 bytes.</param>
/// <param name="Serial">A part of the cluster's id, at most 16 bytes.</param>
/// <param name="Flags">CKF_… of CK_TOKEN_INFO.</param>
/// <param name="MaxSessions">The most sessions that one instance can have open.</param>
/// <param name="Sessions">Number of open sessions of this instance.</param>
/// <param name="ReadWriteSessions">Number of open read-write sessions of this instance.</param>
/// <param name="MinPin">Length of the shortest "user:password", in bytes.</param>
/// <param name="MaxPin">Length of the longest "user:password", in bytes.</param>
/// <param name="Now">The time of the HSM's clock.</param>
public sealed record TokenInfo(
    string Label,
    string Model,
    string Serial,
    ulong Flags,
    int MaxSessions,
    int Sessions,
    int ReadWriteSessions,
    int MinPin,
    int MaxPin,
    Version FirmwareVersion,
    DateTimeOffset Now
);
