using Strongroom.Aws.Records;

namespace Strongroom.Kms.Machines;

/// <summary>The version with which a KMS server last started, so that each machine can name servers that run older code.</summary>
/// <param name="Server">The name by which the cluster's admins know the server.</param>
public sealed record ServerVersion(string Server, string Version)
{
    /// <summary>The oldest release beside which this server starts.</summary>
    public static Version Oldest { get; } = new(0, 11, 0);

    public static RecordKind<ServerVersion> Kind { get; } = new("servers", MachineJson.Default.ServerVersion, entry => entry.Server);
}
