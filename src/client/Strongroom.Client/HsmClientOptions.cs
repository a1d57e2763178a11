using System.Net;
using System.Net.Security;
using Microsoft.Extensions.Logging;

namespace Strongroom.Client;

/// <summary>How to reach a cluster.</summary>
public sealed record HsmClientOptions
{
    /// <summary>
    /// Reads the configuration file of the PKCS#11 library. configure-pkcs11 writes this file, and DIR/env contains its path in
    /// STRONGROOM_PKCS11_CONFIG.
    /// </summary>
    /// <param name="path">Path of the file.</param>
    /// <param name="cluster">Id of the cluster, if the file contains several. Null: the only one.</param>
    /// <exception cref="InvalidDataException">The file is not valid. The message contains the reason.</exception>
    public static HsmClientOptions FromFile(string path, string? cluster = null) => ClusterConfigurationFile.Read(path, cluster);

    /// <summary>The cluster's id, "cluster-…". HSMs of other clusters are refused. Null: any cluster that <see cref="Trust"/> accepts.</summary>
    public required string? ClusterId { get; init; }

    /// <summary>
    /// Addresses of the cluster's HSMs, usually with port 2223. One is enough, because the client asks it for the others. See
    /// <see cref="FollowCluster"/>. For an HSM with a DNS name, use a <see cref="NamedEndPoint"/>.
    /// </summary>
    public required IReadOnlyList<IPEndPoint> Hsms { get; init; }

    /// <summary>
    /// Whether the client uses all HSMs that the cluster currently has. It then spreads its work on token keys over them. If false, all
    /// calls go to one of the addresses in <see cref="Hsms"/>, which are tried in their order. So a client with one address always uses that HSM.
    /// </summary>
    public bool FollowCluster { get; init; } = true;

    /// <summary>Whether all calls come from <see cref="OwnThreads"/>. Connections then use blocking sockets.</summary>
    internal bool HasOwnThreads { get; init; }

    /// <summary>How long silence lasts before the client gives up a forgotten connection, or a home that has session state.</summary>
    internal TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often a client that makes calls asks the cluster for its list of HSMs. It can fail over only to HSMs that it knows.</summary>
    public TimeSpan ListInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The availability zone of this machine. HSMs in the same zone are preferred. Null: no preference.</summary>
    public string? Zone { get; init; }

    /// <summary>Gets lost connections, changes of the HSM, and logins. Null: nothing is logged.</summary>
    public ILogger? Logger { get; init; }

    /// <summary>Decides whether a server belongs to the cluster.</summary>
    public required ClusterTrust Trust { get; init; }

    /// <summary>The client's certificate. Clusters that enforce mTLS require it. Null: none.</summary>
    public SslStreamCertificateContext? ClientCertificate { get; init; }

    /// <summary>
    /// Reads the client's certificate again for each connection, for long-running programs whose certificate is renewed. Null:
    /// <see cref="ClientCertificate"/> is used.
    /// </summary>
    public Func<SslStreamCertificateContext?>? ReadClientCertificate { get; init; }

    /// <summary>
    /// The private key that identifies this instance to the cluster: an Ed25519 seed of 32 bytes. Needed by servers that admins enrol. Only
    /// one process may use it at a time. Null: the client generates a key.
    /// </summary>
    public ReadOnlyMemory<byte>? InstanceKey { get; init; }

    /// <summary>Name and version of the application for the HSM's log, at most 128 bytes.</summary>
    public string Application { get; init; } = "strongroom-dotnet";

    /// <summary>
    /// Maximum number of connections to each HSM. An HSM serves the quick calls of a connection on one core, so several connections make a
    /// program with many simultaneous calls faster. A program that makes one call at a time uses only one. The default is this
    /// machine's number of cores, but at least 2 and at most 4.
    /// </summary>
    public int Connections { get; init; } = Math.Clamp(Environment.ProcessorCount, 2, 4);

    /// <summary>
    /// Maximum number of additional connections to each HSM for calls with asymmetric KMS keys. These calls take longer, and would delay the
    /// others. With 0, they share the other connections.
    /// </summary>
    public int AsymmetricKmsConnections { get; init; }

    /// <summary>
    /// Whether a call is repeated for up to <see cref="ReachWithin"/> if no HSM can serve it. If false, it fails after each HSM was tried
    /// once.
    /// </summary>
    public bool TriesAgain { get; init; } = true;

    /// <summary>
    /// Whether a call fails at once if the HSMs refuse the client's certificate, or require one that the client does not have. If false,
    /// the call tries again like after any other failure, so that it succeeds if the certificate is renewed meanwhile.
    /// </summary>
    public bool StopsWhenCertificateIsRefused { get; init; }

    /// <summary>How long a call looks for an HSM that answers, including all attempts. The time starts again at its first failure.</summary>
    public TimeSpan ReachWithin { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a call is repeated while the HSMs answer that they can't read the cluster's newest state. Null: for <see cref="ReachWithin"/>.
    /// </summary>
    public TimeSpan? CatchUpWithin { get; init; }

    /// <summary>How long a call waits for its reply after it was sent. Generating an RSA-4096 key takes seconds.</summary>
    public TimeSpan AnswerWithin { get; init; } = TimeSpan.FromSeconds(60);
}
