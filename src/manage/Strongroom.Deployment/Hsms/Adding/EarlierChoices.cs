using System.Net;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>
/// A repeated command continues with the cluster, the member of etcd and the HSM that an earlier run has created. This refuses each option that contradicts
/// them. An option that is left out keeps its earlier value.
/// </summary>
/// <param name="hsm">Null if no run has created the HSM yet.</param>
internal sealed class EarlierChoices(Layout layout, DeployedCluster cluster, HsmRecord? hsm)
{
    private const string None = "none";

    private string StateFolder => layout.Hsm(hsm!.Id);

    // After `hsm set-address`, as in each new pod, only hsm.json has the address until the HSM serves.
    private string? Address => hsm is null ? cluster.Member?.Address : HsmSettings.ReadAddress(layout, hsm.Id) ?? hsm.Address;

    private EtcdAccess? OperatorsEtcd => cluster.Member is null ? EtcdAccess.Parse(ClusterStore.ReadStoreLocation(StateFolder) ?? "") : null;

    /// <summary>The way to begin again for a command that creates the first HSM of a deployment.</summary>
    public static string AdviseEmptyFolder(Layout layout) => $"To begin again, run `{OwnCommand.In(layout, "stop")}`, and use an empty --dir.";

    /// <summary>An HSM is certified only once, so a repeated run can't change its identity CAs.</summary>
    /// <param name="ceremony">This run's folder of the CAs, even if it is the default.</param>
    public static void RequireSameIdentityCas(Layout layout, HsmRecord? hsm, string ceremony, string howToBeginAgain)
    {
        if (IdentityCaId.Differs(ceremony, IdentityCaId.OfHsm(layout, hsm?.Hsm)))
        {
            throw new RefusalException(
                $"An earlier run has certified the new HSM with other identity CAs than those in {ceremony}.",
                $"To continue, name the earlier CAs with --ceremony. {howToBeginAgain}"
            );
        }
    }

    /// <summary>Throws if a typed option (<see cref="NewHsm.Given"/>) differs from the earlier run's choice.</summary>
    public void RefuseConflicts(IEnumerable<(string Name, string Value)> given, string howToBeginAgain)
    {
        List<string> conflicts = [];
        foreach (var (name, value) in given)
        {
            if (FindValuesToCompare(name, value) is { } values && values.Earlier != values.Wanted)
            {
                conflicts.Add($"{name} {value} (earlier: {values.Earlier ?? None})");
            }
        }

        if (conflicts.Count > 0)
        {
            throw new RefusalException(
                $"An earlier run has made other choices in {layout.Root}, so this run can't apply {string.Join(", ", conflicts)}.",
                $"To continue, repeat the command with the earlier values. {howToBeginAgain}"
            );
        }
    }

    private static string ToSortedList(IEnumerable<string>? items) =>
        string.Join(',', (items ?? []).Select(item => item.Trim()).Distinct().Order(StringComparer.Ordinal).DefaultIfEmpty(None));

    private static string? FullPath(string path) => path is "" ? null : Path.GetFullPath(path);

    // Returns an option's value in the earlier run and in this run, both normalized for comparison.
    // Returns null if the earlier run has not fixed the value yet.
    private (string? Earlier, string? Wanted)? FindValuesToCompare(string name, string value)
    {
        if (name == "--mode")
        {
            return (cluster.Mode, value);
        }

        if (hsm is null && cluster.Member is null)
        {
            return null;
        }

        return name switch
        {
            "--store" => (cluster.Member is not null || new ClusterStore(layout, cluster).IsEtcd ? "etcd" : "sqlite", value),
            "--machine" => (cluster.Member?.Name, value),
            "--address" => (Address, IPAddress.Parse(value).ToString()),
            "--etcd-endpoints" => (ToSortedList(OperatorsEtcd?.Endpoints), ToSortedList(EtcdAccess.ParseEndpoints(value))),
            "--etcd-ca" => (OperatorsEtcd?.Ca, FullPath(value)),
            "--etcd-cert" => (OperatorsEtcd?.Certificate, FullPath(value)),
            "--etcd-key" => (OperatorsEtcd?.Key, FullPath(value)),
            _ => hsm is null ? null : FindHsmValuesToCompare(hsm, name, value),
        };
    }

    private (string? Earlier, string? Wanted)? FindHsmValuesToCompare(HsmRecord created, string name, string value) =>
        name switch
        {
            "--hsm" => (created.Hsm, value),
            "--zone" => (created.Zone, value),
            "--root-of-trust" => (created.RootOfTrust, value),

            // Compare the share set only if its file can be read. Its medium may be back in the safe by now.
            "--share-set" when RootOfTrustFiles.ReadSetId(value) is { } id => (RootOfTrustFiles.ReadShareSetId(StateFolder), id),
            "--tpm" => (RootOfTrustFiles.ReadTpmDevice(StateFolder), value),
            "--pcrs" => (ToSortedList(RootOfTrustFiles.PcrsOf(StateFolder)?.Keys), ToSortedList(value.Split(','))),
            "--external-key" => (RootOfTrustFiles.ExternalKeyOf(StateFolder), value.Split('?')[0]),
            "--external-key-env" => (RootOfTrustFiles.VariablesFileOf(StateFolder), FullPath(value)),
            _ => null,
        };
}
