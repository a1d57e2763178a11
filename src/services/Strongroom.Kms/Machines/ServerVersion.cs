using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

namespace Strongroom.Kms.Machines;

/// <summary>The version with which a KMS server last started, so that each machine can name servers that run older code.</summary>
/// <param name="Server">The name by which the cluster's admins know the server.</param>
public sealed record ServerVersion(string Server, string Version)
{
    public static RecordKind<ServerVersion> Kind { get; } = new("servers", MachineJson.Default.ServerVersion, one => one.Server);

    /// <summary>Refuses the first use of the identities' format 2 while a server can't read it.</summary>
    /// <param name="others">The other enrolled servers.</param>
    internal static void RequireReadable(RecordSet records, RecordWrite[] writes, IEnumerable<string> others)
    {
        if (records.Apply(writes).IdentityFormat() > records.IdentityFormat())
        {
            RequireUpgraded(records, others);
        }
    }

    internal static void RequireUpgraded(RecordSet records, IEnumerable<string> others)
    {
        var needed = new Version(0, 8, 0);
        if (
            others.Where(server => !System.Version.TryParse(records.Find(Kind, server)?.Version, out var version) || version < needed).ToArray()
            is [_, ..] older
        )
        {
            throw new AwsException(
                RightsApproval.Refused,
                $"Nothing was changed: these KMS servers have not run version {needed} or later yet: {string.Join(", ", older)}. "
                    + "Upgrade and start each of them, or withdraw a lost one with `strongroom kms withdraw`."
            );
        }
    }
}
