using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.ChangingRootOfTrust;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>
/// The job of <c>strongroom shares rotate</c>. The holders of both sets show their shares to the first HSM. The other HSMs need no share, because they only
/// encrypt their root keys for the new set's public key.
/// </summary>
public static class SharesJob
{
    private const string SetMember = "share_set";

    /// <param name="setFile">share-set.json, or its folder.</param>
    public static async Task RunAsync(JobRun run, string setFile, CancellationToken cancel)
    {
        var (setJson, setId) = RootOfTrustFiles.ReadSet(setFile);
        var unsupported = run.Records.OwnHsms.FirstOrDefault(hsm =>
            RootOfTrustFiles.ReadShareSetId(run.Layout.Hsm(hsm.Id)) is not { } present || NeedsPassphrase(hsm.RootOfTrust, present, setId)
        );
        if (unsupported is not null)
        {
            throw new RefusalException(
                FormatOwnMachineOnly(unsupported.Hsm, unsupported.RootOfTrust),
                OwnCommand.In(run.Layout, "root-of-trust set", "--hsm", unsupported.Hsm, "--share-set", setFile)
            );
        }

        var elsewhere = await ReadRemoteHsmsAsync(run, cancel);
        if (Array.Find(elsewhere, hsm => NeedsPassphrase(hsm.RootOfTrust, hsm.Probe?.ShareSet, setId)) is { } other)
        {
            throw new RefusalException(
                FormatOwnMachineOnly(other.Hsm, other.RootOfTrust!),
                $"Copy share-set.json to {other.Address}, and run this there. Then repeat this command.\n{FormatRemoteSetCommand(run.Layout, other.Hsm)}"
            );
        }

        if (run.FindOpen(JobNames.Shares) is null && DoAllHsmsHaveSet(run, elsewhere, setId))
        {
            run.Progress.Warning(
                $"Nothing was replaced, because every HSM already has set {setId}. Its shares still open the cluster. To create other shares:"
            );
            run.Progress.Command(OwnCommand.Of("shares create --help"));
            return;
        }

        await run.RunAsync(JobNames.Shares, new JsonObject { [SetMember] = setJson }, cancel);
        var skipped = (await ReadRemoteHsmsAsync(run, cancel)).Where(HasNoShares).ToList();
        skipped.ForEach(hsm => run.Progress.Line(FormatNoSharesNote(hsm.Hsm)));
        var subject = skipped is [] ? "every HSM" : "every other HSM";
        run.Progress.Done($"{subject} of {run.Cluster.Cluster} has set {setId}, and the cluster key is replaced");
        await CloseAsync(run, cancel);
    }

    internal static async Task CloseAsync(JobRun run, CancellationToken cancel)
    {
        await new ManualBackups(run.Layout).TryStoreAsync(run.Cluster, run.Progress, TimeProvider.System, cancel);
        run.Progress.Line("Earlier backups open only with the old shares. If those have leaked, see docs/operate/roots-of-trust.md.");
    }

    internal static ProcedureStep[] ListReplaceSteps(JobTurn turn)
    {
        var setJson = (string)turn.Job.ParseArguments()[SetMember]!;
        var stateFolder = turn.Layout.Hsm(turn.Hsm.Id);
        var rootOfTrust = turn.Hsm.RootOfTrust;
        if (rootOfTrust is (RootsOfTrust.InFile or RootsOfTrust.Passphrase) && RootOfTrustFiles.ReadShareSetId(stateFolder) is null)
        {
            return [Check("keep the root of trust", () => turn.Progress.Line(FormatNoSharesNote(turn.Hsm.Hsm)))];
        }

        if (RootsOfTrust.HasPassphrase(rootOfTrust))
        {
            return [Check("check that the HSM has the new set", RequireSet)];
        }

        return
        [
            Change("ask the share holders", cancel => AskHoldersAsync(cause: "", cancel)).Unless(() => turn.Hsm.Hsm != turn.Job.First || HasSet()),
            Change("replace the shares", ReplaceAsync),
            Ensure("wait for the new cluster key", cancel =>
                new RootOfTrustChange(turn.Layout, turn.Commands, turn.Progress, TimeProvider.System).AwaitFinishedAsync(turn.Hsm, cancel)
            ),
        ];

        bool HasSet() => RootOfTrustFiles.ReadShareSetId(stateFolder) == (string?)JsonNode.Parse(setJson)!["id"];

        // RunAsync checks this too, but it can't check an HSM whose machine is down.
        void RequireSet()
        {
            if (!HasSet())
            {
                throw new RefusalException(FormatOwnMachineOnly(turn.Hsm.Hsm, rootOfTrust), $"Run there: {FormatRemoteSetCommand(turn.Layout, turn.Hsm.Hsm)}");
            }
        }

        // If the HSM refuses, asks the share holders and tries again. The holders may not have been asked yet, because
        // the job's first HSM already had the set or was removed.
        async Task ReplaceAsync(CancellationToken cancel)
        {
            try
            {
                await turn.RunInHsmAsync(cancel);
            }
            catch (HsmRefusedException refused) when (!HasSet())
            {
                await AskHoldersAsync($"The HSM has refused, because {refused.Cause}. ", cancel);
                await turn.RunInHsmAsync(cancel);
            }
        }

        async Task AskHoldersAsync(string cause, CancellationToken cancel)
        {
            if (turn.Commands.Source == SecretSource.None)
            {
                throw new RefusalException($"{cause}The holders of both sets must enter their shares.", Problem.NeedsPerson);
            }

            string[] arguments = ["set-root-of-trust", "--state", stateFolder, "--shares", "--share-set", RootOfTrustFiles.WriteNextSet(turn.Layout, setJson)];
            if (!await turn.Commands.RunAsync(arguments, takesPassphrase: true, cancel))
            {
                throw new RefusalException($"{turn.Hsm.Hsm} has not accepted the shares.", Problem.NeedsPerson);
            }
        }
    }

    // Replacing the set of shares creates a new root key. A job lacks the passphrase to seal that key.
    private static bool NeedsPassphrase(string? root, string? presentSet, string newSet) =>
        root is not null && RootsOfTrust.HasPassphrase(root) && presentSet is { Length: > 0 } && presentSet != newSet;

    private static string FormatOwnMachineOnly(string hsm, string root) => $"The root of trust of {hsm} is {root}, so only its own machine can change it.";

    private static string FormatRemoteSetCommand(Layout layout, string hsm) =>
        OwnCommand.Elsewhere(layout.Root, "root-of-trust set", "--hsm", hsm, "--share-set", "share-set.json");

    private static bool DoAllHsmsHaveSet(JobRun run, HsmDescription[] elsewhere, string id)
    {
        var ownSets = run.Records.OwnHsms.Select(hsm => RootOfTrustFiles.ReadShareSetId(run.Layout.Hsm(hsm.Id)));
        return ownSets.All(set => set == id) && elsewhere.All(hsm => hsm.Probe?.ShareSet == id || HasNoShares(hsm));
    }

    // Includes the HSMs that don't answer, because they may be of this cluster.
    private static async Task<HsmDescription[]> ReadRemoteHsmsAsync(JobRun run, CancellationToken cancel)
    {
        var elsewhere = (await new StatusReader(run.Layout, TimeProvider.System).ReadAsync(cancel)).Elsewhere;
        return Array.FindAll(elsewhere, hsm => hsm.Probe is null || hsm.Probe.Cluster == run.Cluster.Cluster);
    }

    private static bool HasNoShares(HsmDescription hsm) => hsm.Probe is { Failure: "", ShareSet: "" };

    private static string FormatNoSharesNote(string hsm) => $"{hsm} has no shares to replace, and keeps its root of trust.";
}
