using Microsoft.Extensions.Logging;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Serving;
using Strongroom.CloudHsmApi.Backups;
using Strongroom.CloudHsmApi.Backups.Schedule;
using Strongroom.CloudHsmApi.Clusters;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.CloudHsmApi.Tags;
using Strongroom.CloudHsmApi.Work;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Files;

namespace Strongroom.CloudHsmApi;

/// <summary>
/// AWS's CloudHSM v2 API for the HSMs of a deployment. An operation only records what is to be done, and answers. <see cref="RunAsync"/> does it afterwards.
/// The API also shows clusters that commands created. They belong to the first account.
/// </summary>
public sealed class CloudHsmService : IAwsApi, IDisposable
{
    private readonly Dictionary<string, Func<AwsCall, CancellationToken, Task<JsonObject>>> _operations;
    private readonly ApiFile _records;
    private readonly IBackupFiles _files;
    private readonly ClusterWatch _watch;
    private readonly BackgroundWork _work;
    private readonly ClusterSteps _clusterSteps;
    private readonly BackupSteps _backupSteps;
    private readonly RegionSteps _regionSteps;
    private readonly PassedTime _passed;

    internal CloudHsmService(
        ApiFile records,
        IHsmFleet fleet,
        IBackupFiles files,
        string account,
        string region,
        TimeProvider time,
        PassedTime passed,
        ILogger log
    )
    {
        _records = records;
        _files = files;
        _passed = passed;
        var troubles = new Troubles(time);
        _watch = new ClusterWatch(records, fleet, account, region, time);
        _work = new BackgroundWork(troubles, time, log);
        _regionSteps = new RegionSteps(records, files, account, time, passed, log);
        _backupSteps = new BackupSteps(records, fleet, files, _regionSteps, account, time, passed, log);
        var deadHsms = account == Ownership.Nobody ? null : new DeadHsms(records, fleet, time, log);
        _clusterSteps = new ClusterSteps(records, fleet, _watch, _backupSteps, deadHsms, log);
        var clusters = new ClusterOperations(records, fleet, _watch, _work, time);
        var hsms = new HsmOperations(records, fleet, _watch, _work, time, troubles);
        var backups = new BackupOperations(records, files, _work, time);
        var tags = new ResourceTagOperations(records);
        var policies = new ResourcePolicyOperations(records);
        _operations = new(StringComparer.Ordinal)
        {
            ["CreateCluster"] = AsAsync(clusters.Create),
            ["DescribeClusters"] = new DescribeClusters(records, fleet, _watch, time, troubles).AnswerAsync,
            ["InitializeCluster"] = new InitializeCluster(records, fleet, _watch).AnswerAsync,
            ["ModifyCluster"] = clusters.ModifyAsync,
            ["DeleteCluster"] = AsAsync(clusters.Delete),
            ["CreateHsm"] = hsms.CreateAsync,
            ["DeleteHsm"] = hsms.DeleteAsync,
            ["DescribeBackups"] = AsAsync(backups.Describe),
            ["DeleteBackup"] = backups.DeleteAsync,
            ["RestoreBackup"] = backups.RestoreAsync,
            ["ModifyBackupAttributes"] = AsAsync(backups.ModifyAttributes),
            ["CopyBackupToRegion"] = AsAsync(backups.CopyToRegion),
            ["PutResourcePolicy"] = AsAsync(policies.Put),
            ["GetResourcePolicy"] = AsAsync(policies.Get),
            ["DeleteResourcePolicy"] = AsAsync(policies.Delete),
            ["TagResource"] = AsAsync(tags.Tag),
            ["UntagResource"] = AsAsync(tags.Untag),
            ["ListTags"] = AsAsync(tags.List),
        };
    }

    public ServiceModel Model => ServiceModel.CloudHsm;

    /// <summary>Opens the API of a deployment. Only one process at a time can have it open.</summary>
    /// <param name="account">The account that owns clusters created by commands, 12 digits.</param>
    /// <exception cref="RefusalException">Another process has the API open, or its records can't be read.</exception>
    public static CloudHsmService Open(Layout layout, string account, string region, Func<string, bool> isAccount, TimeProvider time, ILogger log)
    {
        layout.Create();
        InstalledPrograms.Link(layout); // DIR/env adds them to PATH
        var records = ApiFile.Open(layout);
        try
        {
            records.IsAccount = isAccount;
            Ownership.AssignToAccount(records, layout, account, region);
            return Open(records, layout, account, region, time, log);
        }
        catch
        {
            records.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Opens the API's records in a deployment that does not serve the API. Use the result only for <see cref="RunAsync"/>. It then makes backups and deletes
    /// expired ones, but does not replace HSMs.
    /// </summary>
    /// <exception cref="RefusalException">Another process has the API open, or its records can't be read.</exception>
    public static CloudHsmService OpenUnserved(Layout layout, TimeProvider time, ILogger log) =>
        Open(ApiFile.Open(layout), layout, Ownership.Nobody, EndpointRecord.DefaultRegion, time, log);

    /// <summary>Makes backups, and runs queued work, including the work that an earlier process has left.</summary>
    /// <param name="stop">Stops the work. The next process repeats interrupted steps.</param>
    public Task RunAsync(CancellationToken stop) => _work.RunAsync(ListDueSteps, stop);

    public IReadOnlyList<string> ResourcesOf(AwsCall call) => NamedResources.Of(call);

    public string NameOfError(string code) => CloudHsmErrorName(code);

    /// <inheritdoc cref="IAwsApi.NameOfError"/>
    public static string CloudHsmErrorName(string code) =>
        code switch
        {
            "AccessDeniedException" => "CloudHsmAccessDeniedException",
            "InternalFailure" => "CloudHsmInternalFailureException",
            _ => code,
        };

    public void AddConditions(AwsCall call)
    {
        _watch.FollowDeployment();
        _backupSteps.ImportFoundBackups();
        _records.FollowSettings();
        TagConditions.Add(call, _records.Current);
    }

    public async Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel)
    {
        _watch.FollowDeployment();
        _backupSteps.ImportFoundBackups();
        try
        {
            var answer = await _operations[call.Operation](call, cancel);
            ActivationCodes.HideUnlessPermitted(call, answer, _records.Current);
            return answer;
        }
        catch (RefusalException uncommitted) when (uncommitted.Problem == Problem.NotCommitted)
        {
            throw new AwsException(AwsException.Unavailable, uncommitted.Message);
        }
        catch (RefusalException waiting) when (waiting.Problem == Problem.ApprovalNeeded)
        {
            throw Refusal.Invalid($"{waiting.Message} {PendingRequests.HowToApprove}. Then repeat this call.");
        }
    }

    public Task<Trouble?> FindTroubleAsync(CancellationToken cancel)
    {
        try
        {
            // Every API call starts with this step. If it fails, all calls fail.
            _watch.FollowDeployment();
            return Task.FromResult<Trouble?>(null);
        }
        catch (Exception failed) when (failed is RefusalException or IOException or UnauthorizedAccessException)
        {
            return Task.FromResult<Trouble?>(new Trouble("the deployment's files can't be read or written", failed.Message));
        }
    }

    public void Dispose()
    {
        _work.Dispose();
        _records.Dispose();
    }

    private static Func<AwsCall, CancellationToken, Task<JsonObject>> AsAsync(Func<AwsCall, JsonObject> answer) => (call, _) => Task.FromResult(answer(call));

    private static CloudHsmService Open(ApiFile records, Layout layout, string account, string region, TimeProvider time, ILogger log)
    {
        var fleet = new LocalFleet(layout, time);
        var files = new LocalBackupFiles(layout);
        var passed = new PassedTime(layout.TimeFile, time, BootClock.System);
        return new(records, fleet, files, account, region, time, passed, log);
    }

    /// <summary>Does everything that is due now.</summary>
    internal Task SettleAsync(CancellationToken cancel) => _work.SettleAsync(ListDueSteps, cancel);

    // Shares this machine's settings with the other machines. ChangeSettings does that even if nothing changes.
    private Func<CancellationToken, Task>? CreateShareStep(string cluster) => _ => Task.FromResult(_records.ChangeSettings(cluster, unchanged => unchanged));

    private IEnumerable<BackgroundWork.Step> ListDueSteps()
    {
        _passed.Look();
        _watch.FollowDeployment();
        _backupSteps.ImportFoundBackups();
        var unsharedClusters = _records.FollowSettings();
        var record = _records.Current;
        return record
            .Clusters.Select(cluster => (Subject: cluster.Cluster, Run: _clusterSteps.FindNextStep(cluster)))
            .Concat(record.Backups.Select(backup => (Subject: backup.Backup, Run: _backupSteps.FindNextStep(backup))))
            .Concat(_files.StoredRegions.Select(region => (Subject: region, Run: _regionSteps.FindNextStep(region))))
            .Concat(unsharedClusters.Select(cluster => (Subject: $"the settings of {cluster}", Run: CreateShareStep(cluster))))
            .Where(step => step.Run is not null)
            .Select(step => new BackgroundWork.Step(step.Subject, step.Run!));
    }
}
