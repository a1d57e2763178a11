using System.Collections.Frozen;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;
using Strongroom.Kmip;
using Strongroom.Kms;
using Strongroom.Vault;
using Strongroom.Xks;

namespace Strongroom.ServiceHost.Monitoring;

/// <summary>Checks whether the servers of this process work. <c>strongroom status</c>, the metrics and load balancers use the results.</summary>
internal sealed class ServersHealth(
    EndpointService endpoint,
    KmsServer kms,
    XksServer xks,
    VaultServer vault,
    KmipServer kmip,
    CallCounters calls,
    Func<ControlState> describeLoops,
    Func<Calls, Trouble?> findOutage,
    TimeProvider time
)
{
    // Commands wait 3.5 seconds for a report.
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    // Checking an external key store sends it a request over the network, which its owner sees in a log. So this is done rarely.
    private static readonly TimeSpan StoresEvery = TimeSpan.FromMinutes(1);

    /// <summary>The checks, by the names in the metrics. The result is <see cref="Trouble.Absent"/> if the deployment does not have the server.</summary>
    public FrozenDictionary<string, CachedCheck<Trouble?>> Checks { get; } =
        new Dictionary<string, CachedCheck<Trouble?>>
        {
            ["kms"] = CreateCheck(Calls.Aws, async cancel => await kms.FindTroubleAsync(cancel) ?? TroubleOf(endpoint.Report), findOutage, time),
            ["xks"] = CreateCheck(Calls.Xks, xks.FindTroubleAsync, findOutage, time),
            ["vault"] = CreateCheck(Calls.Vault, vault.FindTroubleAsync, findOutage, time),
            ["kmip"] = CreateCheck(Calls.Kmip, kmip.FindTroubleAsync, findOutage, time),
        }.ToFrozenDictionary();

    /// <summary>The number of custom key stores that can't be used. Null if it is not known now.</summary>
    public CachedCheck<int?> FailingStores { get; } = new(async cancel => (await kms.FindStoreTroublesAsync(cancel)).Count, StoresEvery, null, time);

    /// <summary>Returns the state of the deployment's servers, and the custom key stores that can't be used.</summary>
    public async Task<IEnumerable<ChildReport>> ReportAsync(CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(ReportTimeout, cancel);
        var ofKms = kms.FindTroubleAsync(deadline.Token);
        var ofXks = xks.FindTroubleAsync(deadline.Token);
        var ofVault = vault.FindTroubleAsync(deadline.Token);
        var ofKmip = kmip.FindTroubleAsync(deadline.Token);
        var ofStores = kms.FindStoreTroublesAsync(deadline.Token);
        var controlState = describeLoops();
        return
        [
            ReportKms(await ofKms) with
            {
                Obstacle = kms.Obstacle.ToString(),
                Findings = controlState.Findings,
                Limits = [.. calls.Listeners.SelectMany(listener => listener.ReadLimits()), .. controlState.Limits ?? []],
            },
            .. Report("external key stores", xks.State.Now, await ofXks, () => null),
            .. Report("Vault's clients", vault.State.Now, await ofVault, () => vault.FindTroubleOfSecrets() ?? kms.FindTroubleOfSecrets(vault.Users)),
            .. Report(ChildReport.KmipName, kmip.State.Now, await ofKmip, () => kms.FindTroubleOfClients(kmip.Users))
                .Select(report => report with { Address = kmip.Listens?.ToString() }),
            .. ReportIfFailing("import", FindingKind.BackgroundWorkFailing, kms.TroubleOfImport),
            .. ReportIfFailing("background work", FindingKind.BackgroundWorkFailing, controlState.Trouble ?? kms.TroubleOfLoops),
            .. (await ofStores).SelectMany(failure => ReportIfFailing($"custom key store {failure.Store}", FindingKind.KeyStoreFailing, failure.Cause)),
        ];
    }

    public static ChildReport Report(string name, (bool IsServing, string Text) state) =>
        new(name, state.IsServing ? ChildState.Running : ChildState.Waiting, Pid: 0, Starts: 1, state.Text);

    private static CachedCheck<Trouble?> CreateCheck(
        Calls calls,
        Func<CancellationToken, Task<Trouble?>> find,
        Func<Calls, Trouble?> findOutage,
        TimeProvider time
    ) => WatchedServer.CacheHealthCheck(async cancel => await find(cancel) ?? findOutage(calls), time);

    private static Trouble? TroubleOf(ChildReport? endpoint) => endpoint is { State: ChildState.Running } ? null : new(FindingKind.EndpointFailing.Clause);

    private static ChildReport[] ReportIfFailing(string name, FindingKind kind, string? cause) =>
        cause is null ? [] : [Report(name, (false, cause)) with { Code = kind.Code }];

    // Reports an optional server: nothing if it has no state, else its first problem, else that it serves.
    private static ChildReport[] Report(string name, (bool IsServing, string Text)? state, Trouble? trouble, Func<Trouble?> findTroubleOfKeys)
    {
        if (state is not { } status)
        {
            return [];
        }

        if (!status.IsServing || trouble == Trouble.Absent)
        {
            return [Report(name, status)];
        }

        if (trouble is not null)
        {
            return [Report(name, (false, trouble.Text))];
        }

        return findTroubleOfKeys() is { } keyTrouble ? ReportIfFailing(name, FindingKind.DatabaseKeyUnusable, keyTrouble.Text) : [Report(name, status)];
    }

    private ChildReport ReportKms(Trouble? trouble)
    {
        const string Name = ChildReport.KmsName;
        var state = kms.Status;
        if (state.IsServing && trouble is not null)
        {
            return Report(Name, (false, trouble.Text));
        }

        if (state.IsServing && kms.TroubleOfKeys is { } cause)
        {
            return Report(Name, (false, cause)) with { Code = FindingKind.KmsKeysUnusable.Code };
        }

        return Report(Name, state);
    }
}
