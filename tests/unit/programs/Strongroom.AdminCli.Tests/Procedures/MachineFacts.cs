using System.Text.RegularExpressions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>Describes what a procedure has left, in lines that are the same for two deployments with the same history.</summary>
internal static partial class MachineFacts
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<string[]> ReadAsync(TestMachine machine)
    {
        var hsms = (await new StatusReader(machine.Layout).ReadHsmsAsync(Cancel)).Hsms;
        string[] facts =
        [
            .. ListFiles(machine.Layout.Root),
            .. new Journal(machine.Layout).Read().Select(entry => $"unfinished: {entry.Command}, {entry.StepId}"),
            .. hsms.Select(hsm => $"HSM: {hsm.State}, {hsm.RootOfTrust}"),
            .. hsms.Any(hsm => hsm.State == HsmRunState.Active) ? await ReadClusterAsync(machine) : [],
            .. await ReadMachinesAsync(machine),
        ];
        return [.. facts.Select(fact => $"{machine.Name}: {WithoutIds(fact)}").Order(StringComparer.Ordinal)];
    }

    private static string WithoutIds(string text) => RandomId().Replace(text, "$1-ID");

    private static IEnumerable<string> ListFiles(string root) =>
        from file in new DirectoryInfo(root).EnumerateFiles("*", SearchOption.AllDirectories)
        let name = Path.GetRelativePath(root, file.FullName)
        where !WrittenInBackground().IsMatch(name)
        select $"file: {name}, {Convert.ToString((int)file.UnixFileMode, 8)}";

    private static async Task<string[]> ReadClusterAsync(TestMachine machine)
    {
        await using var client = await machine.ConnectAsync();
        var health = await client.CallAsync<GetClusterHealthRequest, GetClusterHealthReply>(new(), Cancel);
        var members = await client.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), Cancel);
        return
        [
            $"members: {members.Hsms.Length}",
            $"{await client.GetQuorumSettingsAsync(Cancel)}",
            .. (await client.ListUsersAsync(Cancel)).Select(user => $"{user}"),
            .. health.Settings.Select(setting => $"{setting}"),
        ];
    }

    private static async Task<string[]> ReadMachinesAsync(TestMachine machine)
    {
        if (MachineList.Find(machine.Layout) is not { } list)
        {
            return [];
        }

        var machines = list.Read();
        var view = await MemberView.ReadAsync(ProcessSettings.Etcd, machines, Cancel);
        return
        [
            .. machines.Select(one => $"machine: {one.Name}, {one.Stage}, {one.Hsms.Length} HSMs, being removed: {one.IsBeingRemoved}"),
            .. view.Listed.Select(member => $"member of etcd: {member.Name}, learner: {member.IsLearner}"),
        ];
    }

    [GeneratedRegex(@"\b(hsm|cluster|data|ca)-[a-z0-9]{11,}")]
    private static partial Regex RandomId();

    // Loops write these at times of their own, or their number grows with each repetition.
    [GeneratedRegex(
        """
            \.(lock|log|sock|db-wal|db-shm)$
            | (^|/)(audit|trail|regions|backups|backup-keys|backup-positions)/
            | (^|/)(time|usage|cloudhsm-api|key-uses)\.json$
            | /(db-at-start|last-contact|backup-check|backup-strangers|backup-epoch|last-backup|wrapping-key-\d+\.sealed)$
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex WrittenInBackground();
}
