using Strongroom.Files;

namespace Strongroom.HsmHost.Connections;

/// <summary>
/// All limits on the connections of applications, with the reasons for them. The limits on sessions are in
/// <see cref="Hsm.Sessions.SessionLimits"/>, and those on logins in <see cref="Hsm.Authentication.LoginLimits"/>.
/// </summary>
internal sealed record ConnectionLimits
{
    // ---- Numbers ----

    /// <summary>
    /// The maximum number of connections. It is the same as in CloudHSM, if the process can open enough files. An HSM that can't open its own
    /// files stops. Tests lower the number with a switch in the runtime configuration.
    /// </summary>
    public int Connections { get; init; } =
        AppContext.TryGetSwitch("Strongroom.FewConnections", out var areFew) && areFew ? 16 : Math.Min(2048, OpenFiles.Max / 2);

    /// <summary>Limits unfinished TLS handshakes. Each needs a signature, and a flood must not use all cores.</summary>
    public int Handshakes { get; init; } = Math.Min(256, OpenFiles.Max / 8);

    public int MetricsConnections { get; init; } = Math.Min(32, OpenFiles.Max / 16);

    /// <summary>Limits a connection's requests outside its reading loop. A long frame counts as several.</summary>
    public int RequestsInFlight { get; init; } = 128;

    /// <summary>A frame counts as one more request for each block of this many bytes. So 128 requests have at most 4 MiB.</summary>
    public int BytesPerRequest { get; init; } = 32 << 10;

    // ---- Times ----

    /// <summary>
    /// A connection can be closed to make room after this time without input, and a handshake at this age. Without this time, a burst of
    /// new clients would end each other's handshakes.
    /// </summary>
    public TimeSpan IdleAfter { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan HandshakeWithin { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit from the handshake until the application has proved that it has its instance key.</summary>
    public TimeSpan ProofWithin { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit from a frame's first byte to its last. Idle connections have no limit.</summary>
    public TimeSpan FrameWithin { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a client can leave its replies unread before the connection is ended.</summary>
    public TimeSpan ReplyReadWithin { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// After this time without data, the kernel checks whether the client's host still answers. It does this four times, at intervals of
    /// <see cref="KeepAliveInterval"/>. So the HSM detects within about two minutes that a host has disappeared.
    /// </summary>
    public TimeSpan KeepAliveAfter { get; init; } = TimeSpan.FromSeconds(60);

    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The time limit for running requests when the HSM stops.</summary>
    public TimeSpan StopWithin { get; init; } = TimeSpan.FromSeconds(3);

    // ---- Memory, in bytes ----

    /// <summary>The longest frame before the application has proved its instance key. It is enough for Hello and Attach.</summary>
    public int FirstFrame { get; init; } = 4096;

    /// <summary>
    /// Frames up to this length need no memory quota, so that clients with long frames can't block clients with short ones. With TLS, the
    /// HSM also reads this much ahead, and replies are sent when they reach this length.
    /// </summary>
    public int SmallFrame { get; init; } = 64 << 10;

    /// <summary>How much the HSM reads ahead and collects for one write on a local socket. The C library has the same BATCH_BYTES.</summary>
    public int LocalBatch { get; init; } = 160 << 10;

    /// <summary>The memory quota for all frames longer than <see cref="SmallFrame"/>. A frame needs none if it was read ahead as a whole.</summary>
    public long LongFrames { get; init; } = 64 << 20;

    /// <summary>The memory quota for the longer frames from one source address.</summary>
    public long LongFramesOfSource { get; init; } = 16 << 20;

    public int GetBatchBytes(ClientSocket socket) => socket.IsLocal ? LocalBatch : SmallFrame;
}
