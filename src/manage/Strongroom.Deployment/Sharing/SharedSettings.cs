using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Regions;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;

namespace Strongroom.Deployment.Sharing;

/// <summary>
/// Keeps each <see cref="SharedSetting"/> equal to its record. If only the file has changed, the edit is committed. If only the record has changed, the file
/// follows. If both have changed, both stay, and <see cref="Check"/> reports the conflict. Nothing is shared until a KMS has imported this machine's records.
/// </summary>
/// <param name="more">Settings that this project does not know.</param>
public sealed class SharedSettings(Layout layout, params SharedSetting[] more)
{
    private const string Trial = "trial";

    // The servers look every second. A difference that is younger than this is not worth a warning.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private readonly DeploymentRecords _records = new EndpointFiles(layout).Records;

    // It belongs to this machine's copy of the records, and is moved aside with it. Backups don't contain it.
    private readonly string _commonFile = Path.Combine(new EndpointFiles(layout).Folder, "common-settings");
    private readonly string _restoreFile = Path.Combine(layout.Root, "restored-settings");

    private enum Step
    {
        None,
        Remember,
        Commit,
        Follow,
        Conflict,
    }

    private bool IsShared => _records.Local.Revision > 0;

    private IEnumerable<SharedSetting> All =>
        [.. RegionStoreSetting.All(layout, _records.Read()), .. HsmSetting.All(layout), .. KmsSetting.All(layout), .. WholeFileSetting.All(layout), .. more];

    /// <summary>Makes the files that a restore leaves count more than the restored records. Call this before the restored KMS is installed.</summary>
    /// <param name="isTrial">Whether to remove the stores for backups and the audit settings from the restored records, unless this machine has its own.</param>
    public void PrepareRestore(bool isTrial) => PrivateFile.Write(_restoreFile, isTrial ? Trial : "");

    /// <summary>Commits a value that an admin has chosen with a command, whatever the deployment had before.</summary>
    /// <param name="write">Writes the value into this machine's file. It is not called if the commit fails.</param>
    /// <exception cref="IdentityException">The value was not committed.</exception>
    public void Set(SharedSetting setting, JsonNode? value, Action write)
    {
        ArgumentNullException.ThrowIfNull(write);

        // A restored KMS can't commit before admins have accepted the cluster.
        if (!IsShared || File.Exists(_restoreFile))
        {
            write();
            return;
        }

        using var held = Lock();
        var chosen = SharedValue.Of(setting, value);
        _records.Change(all => all.With(SharedValue.Kind, chosen));
        write();
        Remember(setting, chosen.Json, null);
    }

    /// <summary>Gives a setting the deployment's value if it has none here, without waiting for the servers to do that.</summary>
    public void Inherit(SharedSetting setting)
    {
        try
        {
            if (IsShared && Compare(setting) is (Step.Follow, { Json: null }, _))
            {
                Update(setting);
            }
        }
        catch (Exception failed) when (IsFailure(failed))
        {
            // Check reports it. It must not prevent a backup.
        }
    }

    /// <summary>Commits the edits of this machine, and follows those of other machines. Call this only while the KMS serves.</summary>
    /// <returns>The settings that were written, and why others could not be updated.</returns>
    public (SharedSetting[] Written, string[] Failures) Update()
    {
        var (written, failures) = (new List<SharedSetting>(), new List<string>());
        var (isRestored, isSettled) = (File.Exists(_restoreFile), true);
        foreach (var setting in IsShared ? All : [])
        {
            var step = Step.None;
            try
            {
                step = Compare(setting).Step;
                if (step is not (Step.None or Step.Conflict) && Update(setting))
                {
                    written.Add(setting);
                }
            }
            catch (Exception failed) when (IsFailure(failed))
            {
                isSettled &= step == Step.None;
                failures.Add(failed.Message);
            }
        }

        if (isRestored && isSettled && IsShared)
        {
            File.Delete(_restoreFile);
        }

        return ([.. written], [.. failures.Distinct()]);
    }

    /// <summary>Returns the settings that are invalid, not committed, in conflict, or not in effect. Reads only files.</summary>
    public DoctorFinding[] Check(DateTimeOffset now)
    {
        try
        {
            return IsShared ? [.. All.Select(setting => FindingOf(setting, now)).OfType<DoctorFinding>().Distinct()] : [];
        }
        catch (Exception failed) when (IsFailure(failed))
        {
            return []; // The state of the endpoint or of the KMS names the file.
        }
    }

    private static bool IsFailure(Exception failed) =>
        failed
            is DeploymentException
                or RefusalException
                or IdentityException
                or IOException
                or UnauthorizedAccessException
                or JsonException
                or InvalidOperationException // JsonNode: a value has another type
                or ArgumentException; // JsonNode: an object has a name twice

    private DoctorFinding? FindingOf(SharedSetting setting, DateTimeOffset now)
    {
        try
        {
            var isLate = (now - File.GetLastWriteTimeUtc(setting.FileName)).Duration() > Grace;
            isLate &= (now - File.GetLastWriteTimeUtc(Path.Combine(_records.Folder, DeploymentRecords.FileName))).Duration() > Grace;
            var logs = $"That needs a KMS that serves. If it does, run: {OwnCommand.In(layout, "logs")}";
            return Compare(setting).Step switch
            {
                Step.Conflict => Finding($"{setting.Title} differs from the value that the deployment has from elsewhere", setting.ConflictRemedy) with
                {
                    IsFault = setting.IsEssential,
                },
                Step.Commit when setting.PendingCheck is { } command => Finding($"the edit of {setting.Title} is not in effect yet", $"Run: {command}"),
                Step.Commit when isLate => Finding($"the edit of {setting.Title} is not committed for all machines yet", logs),
                Step.Follow when isLate => Finding($"{setting.Title} does not have the deployment's value yet", logs),
                _ when ReadCommon().GetValueOrDefault(KeyOf(setting))?.Written is { } written && setting.RestartFor(written) is { } command => Finding(
                    $"{setting.Title} has got the deployment's value, which is not in effect yet",
                    $"Run: {command}"
                ),
                _ => null,
            };
        }
        catch (Exception failed) when (IsFailure(failed))
        {
            return Finding($"{setting.FileName} is not valid, so it is not shared with other machines: {failed.Message.TrimEnd('.')}", "Correct it.");
        }

        static DoctorFinding Finding(string text, string remedy) => new(text, remedy) { Summary = "A setting is not the same on all machines." };
    }

    private (Step Step, SharedValue Own, SharedValue? Shared) Compare(SharedSetting setting)
    {
        var common = ReadCommon().GetValueOrDefault(KeyOf(setting));
        var shared = _records.Read().Find(SharedValue.Kind, setting.Name);
        var own = SharedValue.Of(setting, ReadOwn());
        var isRestored = common is null && File.Exists(_restoreFile);
        var step =
            own.Json == shared?.Json ? (SharedValue.HashOf(own.Json) == common?.Hash ? Step.None : Step.Remember)
            : isRestored && (own.Json is not null || (setting.IsLeftOutOfTrials && File.ReadAllText(_restoreFile) == Trial)) ? Step.Commit
            : shared is null ? Step.Commit
            : setting.IsEssential && own.Json is null ? Step.Follow
            : setting.IsEssential && shared.Json is null ? Step.Commit
            : SharedValue.HashOf(own.Json) == common?.Hash ? Step.Follow
            : SharedValue.HashOf(shared.Json) == common?.Hash || shared.Json is null ? Step.Commit
            : own.Json is null ? Step.Follow
            : Step.Conflict;
        return (step, own, shared);

        JsonNode? ReadOwn()
        {
            try
            {
                return setting.Read();
            }
            catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException && common is null && shared?.Json is not null)
            {
                return null; // A restored setting names a file of the lost machine.
            }
        }
    }

    // Returns whether it has written the file.
    private bool Update(SharedSetting setting)
    {
        using var held = Lock();
        var (step, own, shared) = Compare(setting);
        switch (step)
        {
            case Step.Follow:
                setting.Write(shared!.Json is null ? null : JsonNode.Parse(shared.Json));
                Remember(setting, shared.Json, DateTime.UtcNow); // It is compared with the times of files.
                return true;
            case Step.Commit when setting.PendingCheck is null || File.Exists(_restoreFile): // A restored HSM checks its settings when it is accepted.
                var after = _records.Change(all => all.Find(SharedValue.Kind, own.Name) == shared ? all.With(SharedValue.Kind, own) : all);
                if (after.Find(SharedValue.Kind, own.Name) == own)
                {
                    Remember(setting, own.Json, null);
                }

                return false;
            case Step.Remember:
                Remember(setting, own.Json, null);
                return false;
            default:
                return false;
        }
    }

    private IDisposable Lock() => FileLock.Take(_commonFile + ".lock");

    private string KeyOf(SharedSetting setting) => $"{setting.Name} {Path.GetRelativePath(layout.Root, setting.FileName)}";

    private Dictionary<string, CommonValue> ReadCommon()
    {
        try
        {
            return File.Exists(_commonFile) ? SavedJson.Read(_commonFile, SharingJson.Default.DictionaryStringCommonValue) ?? [] : [];
        }
        catch (JsonException)
        {
            return []; // Without it, two different values are a conflict. So nothing is overwritten.
        }
    }

    private void Remember(SharedSetting setting, string? json, DateTime? written)
    {
        var common = ReadCommon();
        common[KeyOf(setting)] = new(SharedValue.HashOf(json), written);
        PrivateFile.Write(_commonFile, JsonSerializer.Serialize(common, SharingJson.Default.DictionaryStringCommonValue) + "\n");
    }
}
