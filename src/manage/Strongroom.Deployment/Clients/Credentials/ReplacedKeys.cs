using System.Globalization;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Clocks;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>Deletes replaced access keys when their overlap ends. The setting <c>replaced-key-ID</c> has that time, in Unix seconds. The clocks of most machines decide.</summary>
public sealed class ReplacedKeys(Layout layout, TimeProvider time)
{
    private const string Prefix = "replaced-key-";

    private readonly EndpointFiles _files = new(layout);

    /// <summary>Schedules the deletion of an access key. An existing schedule stays.</summary>
    public void ScheduleDeletion(string id, DateTimeOffset end) =>
        _files.Records.Change(all =>
        {
            var endSeconds = Setting.Read(all, Prefix + id) ?? end.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
            return Setting.Write(all, Prefix + id, endSeconds);
        });

    public bool IsReplaced(string id) => Setting.Read(_files.Records.Read(), Prefix + id) is not null;

    /// <summary>Returns null if the access key was not replaced.</summary>
    internal static DateTimeOffset? EndOf(RecordSet records, string id) =>
        long.TryParse(Setting.Read(records, Prefix + id), CultureInfo.InvariantCulture, out var end) ? DateTimeOffset.FromUnixTimeSeconds(end) : null;

    /// <summary>Returns the replaced keys that were used on this machine after the given time.</summary>
    /// <remarks>A use before the user's last rotation does not count.</remarks>
    internal (string Key, string User, DateTimeOffset Used)[] ListUsedSince(DateTimeOffset since)
    {
        if (!_files.Exist)
        {
            return [];
        }

        return
        [
            .. from use in AccessKeyUses.Read(_files.Folder)
            where use.Value.Time > since && IsReplaced(use.Key)
            from user in _files.Identities.Read().Record.Users
            where user.Keys.Any(key => key.Id == use.Key)
            let lastRotation = user.Keys.Max(key => key.Created)
            where use.Value.Time > lastRotation
            select (use.Key, user.Name, use.Value.Time),
        ];
    }

    public Task RunAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(TimeSpan.FromSeconds(5), TimeProvider.System, DeleteDueKeysAsync, stop);

    private async Task DeleteDueKeysAsync(CancellationToken cancel)
    {
        try
        {
            var settings = _files.Exist ? _files.Records.Read().All(Setting.Kind) : [];
            var dueHere = settings.Where(setting => IsDue(setting, TimeSpan.Zero)).ToArray();
            if (dueHere is [])
            {
                return;
            }

            // This machine's clock may be ahead, so the other machines' clocks must agree.
            var clocks = await MachineClocks.ReadAsync(MachineList.Find(layout), cancel);
            foreach (var setting in dueHere.Where(setting => IsDue(setting, clocks.Earliest)))
            {
                var id = setting.Name[Prefix.Length..];
                User? owner = null;
                _files.Identities.Change(record =>
                {
                    owner = record.Users.FirstOrDefault(user => user.Keys.Any(key => key.Id == id));
                    return owner is null ? record : record.WithoutKey(id);
                });
                if (owner is not null)
                {
                    LogDeletion(owner, id);
                }

                _files.Records.Change(all => Setting.Write(all, setting.Name, null));
            }
        }
        catch (Exception failure) when (failure is IdentityException or RefusalException or IOException or UnauthorizedAccessException)
        {
            // The status shows why the records can't be changed. The next round tries again.
        }
    }

    private void LogDeletion(User owner, string id)
    {
        var logged = CallLog.CreateInternalEvent(
            "Strongroom",
            "AwsServiceEvent",
            "DeleteAccessKey",
            new() { ["userName"] = owner.Name, ["accessKeyId"] = id },
            time.GetUtcNow()
        );
        logged["eventSource"] = "iam.amazonaws.com";
        logged["recipientAccountId"] = owner.Account;
        new CommandEvents(layout).Begin(logged).Dispose(); // Begin writes the event, and disposing completes it.
    }

    private bool IsDue(Setting setting, TimeSpan clockOffset) =>
        setting.Name.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(setting.Value, CultureInfo.InvariantCulture, out var end)
        && end <= (time.GetUtcNow() + clockOffset).ToUnixTimeSeconds();
}
