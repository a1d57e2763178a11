using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>Names a fork and the way out that loses least. It only combines the given facts. A line that begins with "NAME$" is a command for that machine.</summary>
/// <param name="machines">Empty unless Strongroom runs a member of etcd on each machine.</param>
/// <param name="repository">Null if the deployment has none.</param>
internal sealed class ForkAdvice(string directory, string cluster, ForkFacts facts, MachineStatus[] machines, string? repository)
{
    private const string Page = "docs/operate/old-disks.md";

    /// <summary>Describes the fork and its remedy. Null if there is none, or an HSM's state explains it.</summary>
    public ForkStatus? Find()
    {
        if (Array.Find(machines, machine => machine.IsAccepting) is { } deciding)
        {
            return CreateStatus(
                $"admins have accepted the store of {cluster} on {deciding.Name}, but the command has not finished",
                $"Unseal {deciding.Name} if it is sealed, and repeat the command with --as for each admin:",
                CommandOn(deciding.Name, "store accept")
            );
        }

        // Find the machine with the most commits. One that has not counted them yet ranks first, as it may have most.
        static ulong RankOf(ForkReport fork) => fork is { HasHistory: null, HasFailed: false } ? ulong.MaxValue : fork.Commits;
        var holder = machines.Where(machine => machine.Fork is { HasHistory: not false }).MaxBy(machine => RankOf(machine.Fork!));
        if (holder is not null)
        {
            return AdviseForHolder(holder.Name, holder.Fork!);
        }

        var isExplainedByHsmState = machines is [] && facts.OfKms is [] && facts.OfHsms.All(head => head.IsOwn);
        if (facts.Missing is [] || isExplainedByHsmState)
        {
            return null;
        }

        // Another HSM or KMS server that has seen the missing commits, if there is one.
        var witness = facts.Missing.FirstOrDefault(head => !head.IsOwn && !head.IsOfBackup)?.Witness;
        var text = $"the store of {cluster} is forked: it lacks commits that {witness ?? facts.Backup ?? "this machine"} knows";
        var withoutReport = machines.Where(machine => machine.Fork is null);
        string[] unasked = [.. withoutReport.Where(machine => machine.Hsm is not (MachineState.Active or "unaccepted")).Select(machine => machine.Name)];
        if (unasked is not [])
        {
            return CreateStatus(
                text,
                $"Another disk may have them. Start and unseal {JoinWithAnd(unasked)}, and repeat this command.",
                facts.Backup is { } newest
                    ? $"If that is not possible, restore {newest}: {Page}"
                    : $"If the cluster was recovered without this machine, erase this machine. Otherwise, see {Page}."
            );
        }

        var isReported = machines.Any(machine => machine.Fork is not null);
        if (machines is not [] && !isReported && (witness is not null || facts.Own is not []))
        {
            return CreateStatus(text, $"The machines are comparing their databases. Repeat this command in a minute. If this stays, see {Page}.");
        }

        if (witness is not null && !isReported)
        {
            return CreateStatus(text, $"If {witness} uses another copy of the store, let all HSMs use that copy. Otherwise, see {Page}.");
        }

        if (facts.Backup is { } backup)
        {
            return AdviseRestore(text, backup);
        }

        return CreateStatus(
            text,
            "No known database or backup has them. If you have no newer copy to put back, admins run:",
            $"    {OwnCommand.Of("store accept", "--dir", directory, "--cluster", cluster)}"
        );
    }

    private static string JoinWithAnd(IEnumerable<string> names) => string.Join(" and ", names);

    private static string OrNothing(string counts) => counts is "" ? "nothing" : counts;

    // Advises on a fork in which the machine `holder` has commits that the cluster's store lacks.
    private ForkStatus AdviseForHolder(string holder, ForkReport report)
    {
        var text = $"the store of {cluster} is forked: the machine {holder} has commits that the cluster's store lacks";
        if (report.NewerBackup is { } backup)
        {
            return AdviseRestore($"{text}, and {backup} is even newer", backup);
        }

        // A sealed machine does not know yet whether admins have decided.
        if (machines.Any(machine => machine.Name == holder && machine.Hsm == "sealed") && facts.OfHsms is [])
        {
            return CreateStatus(
                text,
                $"Unseal {holder}, so that it can compare and save both sides, and repeat this command:",
                CommandOn(holder, "unseal"),
                $"If it can't decrypt the store, run `strongroom status` on {holder}."
            );
        }

        if (report is { StoreBackup: null, HasFailed: false })
        {
            return CreateStatus(text, $"{holder} is saving both sides as backups. Repeat this command in a minute.");
        }

        if (report.Difference is not { } difference)
        {
            return CreateStatus(
                text,
                $"{holder} can't read both sides. To see the cause, run:",
                CommandOn(holder, "logs", "--hsm", "servers"),
                $"If its database is lost, see {Page}."
            );
        }

        string[] others = [.. machines.Select(machine => machine.Name).Where(name => name != holder)];
        return CreateStatus(
            text,
            [
                $"Only {holder} has: {OrNothing(difference.OnlyOnMachine)}. Only the cluster's store has: {OrNothing(difference.OnlyInStore)}. Different: {OrNothing(difference.Changed)}.",
                report is { OwnBackup: { } own, StoreBackup: { } store }
                    ? $"Both sides are saved in DIR/backups on {holder}, as {own} and {store}. {SideBackupFiles.DifferencesFileOf(own)} lists the differences."
                    : $"{holder} has not saved both sides yet. First unseal all machines, so that each saves its side in its DIR/backups.\n"
                        + $"If {holder} can't decrypt the store, both sides have rotated the cluster key. Then run `strongroom backup create` on a machine that serves, keep that file, and go on.",
                $"To lose least, continue from {holder}. Add --as for each admin of the quorum to the last command:",
                .. others.Select(other => CommandOn(other, "stop")),
                CommandOn(holder, "machine recover", others.SelectMany(other => new[] { "--off", other })),
                $"Then let {JoinWithAnd(others)} join again, and copy their HSM keys from the backup. Their KMS keys work only in a restored copy of it: {Page}",
            ]
        );
    }

    private ForkStatus AdviseRestore(string text, string backup) =>
        CreateStatus(
            text,
            "To lose least, stop all machines, and restore that backup into a new folder. Add the options of docs/operate/restore.md:",
            $"    {OwnCommand.Of("restore", "--dir", $"{directory}-restored", "--repository", repository ?? "REPOSITORY", "--backup", backup)}",
            $"An unsealed machine saves the present store in its DIR/backups. {Page} shows how to take keys from it, or how to keep it instead."
        );

    private string CommandOn(string machine, string command, params IEnumerable<string> options) =>
        $"    {machine}$ {OwnCommand.Elsewhere(directory, command, options)}";

    private ForkStatus CreateStatus(string text, params string[] steps) => new(cluster, text, steps);
}
