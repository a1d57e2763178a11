using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Store.Anchors;

namespace Strongroom.Deployment.Health.Status;

/// <summary>Finds the command that a user has to run next, so that an HSM can serve.</summary>
public static class NextCommand
{
    /// <summary>Returns the command that brings an HSM closer to serving. Empty if there is none.</summary>
    public static string For(string directory, HsmStatus hsm) =>
        hsm.State switch
        {
            HsmRunState.Sealed => FormatCommand(directory, "unseal"),
            _ when IsNotSetUp(hsm) && FindProcedure(directory, hsm) is { } entry => CommandToRepeat(directory, entry),
            HsmRunState.Unaccepted when FindProcedure(directory, hsm) is { Backup: not null } restore => CommandToRepeat(directory, restore),
            HsmRunState.Blank when hsm.JoinsFromElsewhere => FormatCommand(directory, "hsm enroll", "--cluster", hsm.Cluster),
            HsmRunState.Blank when hsm.JoinsHere => FormatCommand(directory, "hsm create", ["--cluster", hsm.Cluster, .. CeremonyOption(hsm), "--as", "admin"]),
            HsmRunState.Blank => FormatCommand(directory, "cluster create", ["--cluster", hsm.Cluster, .. CeremonyOption(hsm)]),
            HsmRunState.Uninitialized => FormatCommand(directory, "cluster csr show", "--cluster", hsm.Cluster, "--out", "cluster.csr"),
            HsmRunState.Initialized => FormatCommand(directory, "cluster activate", "--cluster", hsm.Cluster),
            HsmRunState.Unaccepted when FindMember(directory, hsm)?.Unfinished is { } command => ToContinue(directory, command),
            HsmRunState.Down when FindMember(directory, hsm)?.Transfer is { } command => ToContinue(directory, command),
            HsmRunState.Unaccepted when MayHaveNewerCopy(directory, hsm) => FormatCommand(directory, "status"),
            HsmRunState.Unaccepted => FormatCommand(directory, "store accept", "--cluster", hsm.Cluster),
            HsmRunState.Down when hsm.IsSilent => FormatCommand(directory, "hsm restart", "--cluster", hsm.Cluster, hsm.Hsm),
            HsmRunState.Down when !hsm.IsSupervised => OwnService.StartCommand(directory),
            HsmRunState.Failed when hsm.Cause == OldestVersion.Cause => FormatCommand(directory, "upgrade", "--check"),
            HsmRunState.Down or HsmRunState.Failed => FormatCommand(directory, "logs", "--hsm", hsm.Hsm),
            _ => "",
        };

    /// <summary>Returns the command for a deployment without an HSM: its unfinished procedure, or a set-up.</summary>
    public static string ToCreateHsm(string directory)
    {
        if (ListUnfinished(directory) is [.., var entry])
        {
            return CommandToRepeat(directory, entry);
        }

        return FormatCommand(directory, InitAnswers.AreStored(new Layout(directory)) ? "init" : "quickstart");
    }

    /// <summary>Returns the command that seals the key of a recovered HSM to its TPM again.</summary>
    public static string ToSealAgain(string directory, HsmStatus hsm)
    {
        string[] shares = RootsOfTrust.HasPassphrase(hsm.RootOfTrust) ? ["--shares"] : [];
        return FormatCommand(directory, "root-of-trust set", ["--cluster", hsm.Cluster, "--hsm", hsm.Hsm, .. shares]);
    }

    // Whether another HSM, server, backup or machine may have commits that the HSM's store lacks.
    // If so, accepting the store could lose keys. The operator must first see the status of all machines.
    internal static bool MayHaveNewerCopy(string directory, HsmStatus hsm) =>
        new ForkFiles(new Layout(directory).Hsm(hsm.Id)).Missing.Any(commit => !commit.IsOwn || FindMember(directory, hsm) is not null);

    /// <summary>Returns the command line that continues a command, with its options from the journal.</summary>
    internal static string ToContinue(string directory, string command) =>
        OwnCommand.FromJournal(directory, command, Array.Find(ListUnfinished(directory), entry => entry.Command == command)?.Options ?? []);

    private static bool IsNotSetUp(HsmStatus hsm) => hsm.State is HsmRunState.Blank or HsmRunState.Uninitialized or HsmRunState.Initialized;

    private static string CommandToRepeat(string directory, JournalEntry entry) => OwnCommand.FromJournal(directory, entry.Command, entry.Options);

    // Finds the unfinished procedure of the HSM's cluster. An entry without a cluster id sets up the first cluster.
    private static JournalEntry? FindProcedure(string directory, HsmStatus hsm)
    {
        bool IsInFirstCluster() => DeploymentFile.Read(new(directory)).Clusters.FirstOrDefault()?.Cluster == hsm.Cluster;
        return Array.Find(ListUnfinished(directory), entry => entry.Cluster == hsm.Cluster || (entry.Cluster == "" && IsInFirstCluster()));
    }

    private static JournalEntry[] ListUnfinished(string directory) =>
        Array.FindAll(new Journal(new Layout(directory)).ReadIfIntact(), entry => !entry.IsPaused);

    private static ManagedMember? FindMember(string directory, HsmStatus hsm) =>
        MachineList.Find(new Layout(directory)) is { } list && list.Cluster.Cluster == hsm.Cluster ? list.Member : null;

    private static string[] CeremonyOption(HsmStatus hsm) => hsm.Ceremony is { } roots ? ["--ceremony", roots] : [];

    private static string FormatCommand(string directory, string command, params IEnumerable<string> options) =>
        OwnCommand.Of(command, ["--dir", directory, .. options]);
}
