using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Kms;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom hsm</c> manages the HSMs of an active cluster.</summary>
internal static class HsmMembersCommand
{
    public static Option<string> Zone { get; } =
        new("--zone")
        {
            Description = "availability zone of the new HSM",
            HelpName = "ZONE",
            DefaultValueFactory = _ => "b",
        };
    public static Option<string?> RootOfTrust { get; } = RootOfTrustOptions.Kind("the same as the cluster's other HSMs on this machine");
    private static readonly Option<string> Hsm = new("--hsm")
    {
        Description = "HSM id",
        HelpName = "HSM",
        Required = true,
    };

    private static readonly Option<string?> Receipt = new("--receipt")
    {
        Description = "for an HSM on another machine: the receipt that `host leave` wrote there",
        HelpName = "FILE",
    };

    private const string NotErased = "so it may still have the old keys. Logins go on, but programs that connect again must log in again";

    public static Command Create()
    {
        var command = new Command("hsm", "Add, remove, restart and list the HSMs of a cluster.")
        {
            CommandLineOptions.Command(
                "add",
                "Create another HSM and join it to the cluster, with the same users and keys. Needs an admin, unless the cluster's setting auto-join is on. After an interruption, repeat the command.",
                "strongroom hsm add --zone b --as admin",
                AddAsync,
                [
                    CommandLineOptions.Directory,
                    ClusterCommand.Cluster,
                    Zone,
                    RootOfTrust,
                    .. NewHsmOptions.All,
                    AddressOption.Address,
                    .. RootsOption.All,
                    .. AdminWordsInput.Options,
                ]
            ),
            CommandLineOptions.Command(
                "remove",
                "Remove an HSM from its cluster and destroy its copy of the keys. Needs an admin. The other HSMs keep all users and keys. The cluster changes to a new encryption key, which the removed HSM never gets. Its audit log is kept.",
                "strongroom hsm remove --hsm hsm-abcdefghijk",
                RemoveAsync,
                [CommandLineOptions.Directory, ClusterCommand.Cluster, Hsm, Receipt, .. AdminWordsInput.Options]
            ),
            RestartCommand.Create(),
            SetAddressCommand.Create(),
            SetRootOfTrustCommand.Create(),
            ZeroizeCommand.Create(),
            CommandLineOptions.Command(
                "list",
                "List the cluster's HSMs with state and address, including those on other machines.",
                "strongroom hsm list --json",
                ListAsync,
                CommandLineOptions.Directory,
                ClusterCommand.Cluster,
                CommandLineOptions.Json
            ),
        };
        return ExampleHelp.Add(command, "strongroom hsm list");
    }

    private static async Task<int> AddAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var ceremony = RootsOption.Find(parsed, new ClusterControl(layout).Find(parsed.GetValue(ClusterCommand.Cluster)).Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        var words = new List<WireAdminWord>();
        try
        {
            if (AdminWordsInput.AreGiven(parsed))
            {
                AdminWordsInput.Read(parsed, words, "to admit the HSM");
            }

            using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, cancel);
            var clusters = new ClusterControl(layout);
            var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
            var wanted = new NewHsm(parsed.GetValue(RootOfTrust), parsed.GetValue(Zone)!, ceremony, parsed.GetValue(AddressOption.Address))
            {
                Options = NewHsmOptions.Given(parsed),
            };
            if (wanted.RootOfTrust == "file" && clusters.RootOfTrust(cluster) != "file")
            {
                Screen.Warning(
                    $"The cluster's other HSMs have the root of trust {clusters.RootOfTrust(cluster)}. The new one has its key in a file beside its data, so anyone who copies that folder has the cluster's keys."
                );
            }

            var again = OwnCommand.In(layout, "hsm add", ["--cluster", cluster.Cluster, .. RootsOption.Again(parsed)]);
            try
            {
                await new HsmJoining(layout, cluster, ceremony, passphrase).RunAsync(wanted, [.. words], again, cancel);
            }
            catch (Client.HsmRefusedException refusal) when (words.Count == 0 && refusal.Rv == Ckr.FunctionRejected)
            {
                throw new RefusalException(
                    $"The new HSM waits to be admitted: {refusal.Message}",
                    OwnCommand.In(layout, "hsm add", ["--cluster", cluster.Cluster, "--as", "admin", .. RootsOption.Again(parsed)])
                );
            }

            return 0;
        }
        finally
        {
            AdminWordsInput.Wipe(words);
            CryptographicOperations.ZeroMemory(passphrase);
        }
    }

    private static async Task<int> RemoveAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        _ = new ClusterControl(layout).Find(parsed.GetValue(ClusterCommand.Cluster));
        var id = HsmId.Parse(parsed.GetValue(Hsm)!).Value;
        var words = new List<WireAdminWord>();
        try
        {
            AdminWordsInput.Read(parsed, words, $"to take out {id}");
            using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, cancel);
            var clusters = new ClusterControl(layout);
            var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
            var epoch = await EpochAsync(layout, cluster, cancel);
            if (clusters.Hsms(cluster).FirstOrDefault(known => known.Hsm == id) is not { } hsm)
            {
                await RemoveRemoteAsync(parsed, cluster, id, epoch, [.. words], cancel);
                return 0;
            }

            var removal = await new HsmMembership(layout).RemoveAsync(cluster, hsm, [.. words], cancel);
            Screen.Done(
                removal switch
                {
                    Removal.Erased => $"{id} has destroyed its keys and is removed",
                    Removal.NeverJoined => $"{id} had not joined {cluster.Cluster} yet, and is deleted",
                    _ => $"{id} is removed; it did not serve, {NotErased}",
                }
            );
            if (removal != Removal.NeverJoined)
            {
                await ShowEpochAsync(layout, cluster, epoch, cancel);
                Screen.Line($"The audit logs of removed HSMs are in {Path.GetDirectoryName(layout.LostAudit(HsmId.Parse(id)))}.");
            }

            return 0;
        }
        finally
        {
            AdminWordsInput.Wipe(words);
        }
    }

    private static async Task RemoveRemoteAsync(
        ParseResult parsed,
        DeployedCluster cluster,
        string id,
        ulong epoch,
        WireAdminWord[] words,
        CancellationToken cancel
    )
    {
        var layout = parsed.Layout();
        var receipt = parsed.GetValue(Receipt) is { } file ? await File.ReadAllBytesAsync(file, cancel) : null;
        var wasMember = (await new ClusterControl(layout).DescribeAsync(cluster, cancel)).Hsms.Any(hsm => hsm.Hsm == id);
        await new HsmMembership(layout).RemoveRemoteAsync(
            cluster,
            id,
            receipt is null ? null : () => Task.FromResult<ReadOnlyMemory<byte>>(receipt),
            words,
            cancel
        );
        if (!wasMember)
        {
            Screen.Done($"{id} was removed from {cluster.Cluster} before");
            return;
        }

        Screen.Done(receipt is null ? $"{id} is removed; it is on another machine, {NotErased}" : $"{id} has destroyed its keys and is removed");
        await ShowEpochAsync(layout, cluster, epoch, cancel);
        Screen.Line("On the HSM's machine, run `strongroom cluster delete` to delete its files. Its audit log is kept there.");
        await LeftKmsServers.ReportAsync(layout, cluster, id, words[0], Screen.Progress, cancel);
    }

    private static async Task ShowEpochAsync(Layout layout, DeployedCluster cluster, ulong before, CancellationToken cancel) =>
        Screen.Line(
            await EpochAsync(layout, cluster, cancel) is var epoch && epoch > before
                ? $"The cluster has begun epoch {epoch} with a new cluster key."
                : "This run has begun no new epoch. Either an interrupted run has done so, or the other HSMs run an older version: docs/operate/upgrading.md"
        );

    private static async Task<ulong> EpochAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel) =>
        (await new StatusReader(layout).ReadHsmsAsync(cancel))
            .Hsms.Where(hsm => hsm.Cluster == cluster.Cluster)
            .Select(hsm => hsm.Epoch)
            .DefaultIfEmpty()
            .Max();

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var clusters = new ClusterControl(parsed.Layout());
        var described = await clusters.DescribeAsync(clusters.Find(parsed.GetValue(ClusterCommand.Cluster)), cancel);
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(described.Hsms, PrintedJson.Default.HsmDescriptionArray));
            return 0;
        }

        Screen.Table(
            ["HSM", "zone", "address", "state"],
            [.. described.Hsms.Select(hsm => new Cell[] { hsm.Hsm, hsm.Zone, hsm.Address, new(hsm.State.ToText(), hsm.State == CloudHsmState.Active ? Tone.Good : Tone.Bad) })]
        );
        foreach (var hsm in described.Hsms.Where(hsm => hsm.Cause.Length > 0))
        {
            Screen.Line($"{hsm.Hsm}: {hsm.Cause}");
        }

        return 0;
    }
}
