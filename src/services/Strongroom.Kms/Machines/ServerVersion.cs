using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Records;

namespace Strongroom.Kms.Machines;

/// <summary>The version with which a KMS server last started, so that each machine can name servers that run older code.</summary>
/// <param name="Server">The name by which the cluster's admins know the server.</param>
public sealed record ServerVersion(string Server, string Version)
{
    // Servers before 0.10 fail each call of a user or role that has a longer policy.
    private const int EarlierPolicyLength = 6144;

    public static RecordKind<ServerVersion> Kind { get; } = new("servers", MachineJson.Default.ServerVersion, entry => entry.Server);

    /// <summary>Refuses writes that another server can't read: a newer identity format, or a long policy.</summary>
    /// <param name="others">The other enrolled servers.</param>
    internal static void RequireReadable(RecordSet records, RecordWrite[] writes, IEnumerable<string> others)
    {
        var after = records.Apply(writes);
        if (after.IdentityFormat() > records.IdentityFormat())
        {
            RequireUpgraded(records, others);
        }

        var addsFirstLongPolicy = !after.SharesIdentities(records) && HasLongPolicy(after) && !HasLongPolicy(records);
        if (addsFirstLongPolicy)
        {
            RequireVersion(records, others, new Version(0, 10, 0));
        }
    }

    internal static void RequireUpgraded(RecordSet records, IEnumerable<string> others) => RequireVersion(records, others, new Version(0, 8, 0));

    /// <summary>Whether one of these servers last ran an earlier release. A server that has never started does not count.</summary>
    internal static bool AnyIsBefore(Version release, RecordSet records, IEnumerable<string> others) =>
        others.Any(server => System.Version.TryParse(records.Find(Kind, server)?.Version, out var version) && version < release);

    // Whether a user, group or role has an inline policy that servers before 0.10 can't read.
    private static bool HasLongPolicy(RecordSet records) =>
        records.Identities() is { } identities
        && identities
            .Users.SelectMany(user => user.Policies)
            .Concat(identities.AllGroups().SelectMany(userGroup => userGroup.Policies))
            .Concat(identities.AllRoles().SelectMany(role => role.Policies))
            .Where(policy => policy.Document.Length > EarlierPolicyLength) // A cheap check before the exact one.
            .Any(policy => ResourcePolicy.LengthOf(policy.Document) > EarlierPolicyLength);

    private static void RequireVersion(RecordSet records, IEnumerable<string> others, Version needed)
    {
        bool HasRunNeeded(string server) => System.Version.TryParse(records.Find(Kind, server)?.Version, out var version) && version >= needed;
        var older = others.Where(server => !HasRunNeeded(server)).ToArray();
        if (older.Length > 0)
        {
            throw new AwsException(
                RightsApproval.RefusalCode,
                $"Nothing was changed: these KMS servers have not run version {needed} or later yet: {string.Join(", ", older)}. "
                    + "Upgrade and start each of them, or withdraw a lost one with `strongroom kms server delete`."
            );
        }
    }
}
