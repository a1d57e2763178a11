using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms;

/// <summary>The settings of a KMS server.</summary>
/// <param name="Folder">The KMS's own folder. It is created if it does not exist.</param>
/// <param name="Hsms">The cluster that creates and uses the KMS's keys, with the instance key that admins have enrolled.</param>
public sealed record KmsSetup(string Folder, HsmClientOptions Hsms)
{
    /// <summary>The clusters that custom key stores can use.</summary>
    public required ICustomerClusters Clusters { get; init; }

    /// <summary>Where the records are, if other servers use them too. Null if they are in the folder and only this server uses them.</summary>
    public SharedRecords? Shared { get; init; }

    /// <summary>The server's first instance key, if it has another one now. The key of the anchor is derived from it.</summary>
    public ReadOnlyMemory<byte>? FirstInstanceKey { get; init; }

    /// <summary>A file outside the KMS's folder for a copy of the anchor. With it, the KMS also detects an older copy of the whole folder.</summary>
    public string? AnchorCopy { get; init; }

    /// <summary>Stores the server's identity. Null if the identity can't be rotated.</summary>
    public IServerIdentity? Identity { get; init; }

    /// <summary>Null for a server that knows of no other machines, and has no files of an earlier release.</summary>
    public IMachine? Machine { get; init; }

    /// <summary>How to reach external key store proxies.</summary>
    public ProxyNetwork Proxies { get; init; } = ProxyNetwork.Default;

    /// <summary>The PEM file with the CAs that certify the hardware of attested programs. Null if no answers are encrypted for such programs.</summary>
    public string? AttestationAuthorities { get; init; }

    /// <summary>Null unless the deployment is for tests. Asked for each seeded key, because the root of trust can change while the KMS runs.</summary>
    public Func<CancellationToken, Task<bool>>? TakesSeeds { get; init; }

    /// <summary>Whether the deployment is in the development mode. Only then can LocalStack's tags choose a key's id and material.</summary>
    public bool IsDevelopment { get; init; }

    /// <summary>How many calls per second an account can make, by operation. * applies to every other operation.</summary>
    public IReadOnlyDictionary<string, double> Quotas { get; init; } = new Dictionary<string, double>();

    /// <summary>The size in bytes after which the trail continues in another file.</summary>
    public long TrailPart { get; init; } = Aws.Logging.CallLog.PartBytes;

    /// <summary>Measures waiting periods; see <see cref="PassedTime"/>.</summary>
    public BootClock BootClock { get; init; } = BootClock.System;

    /// <summary>The folder of the trail, unless the server gets its machine's log.</summary>
    public string Trail => TrailIn(Folder);

    public static string TrailIn(string folder) => Path.Combine(folder, "trail");
}
