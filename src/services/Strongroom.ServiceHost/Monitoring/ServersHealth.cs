using System.Collections.Frozen;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.ControlPlane;
using Strongroom.Deployment.Processes;
using Strongroom.Files;
using Strongroom.Kmip;
using Strongroom.Kms;
using Strongroom.Vault;
using Strongroom.Xks;

namespace Strongroom.ServiceHost.Monitoring;

/// <summary>Checks whether the servers of this process work. <c>strongroom status</c>, the metrics and load balancers use the results.</summary>
internal sealed class ServersHealth(
    KmsServer kms,
    XksServer xks,
    VaultServer vault,
    KmipServer kmip,
    CallCounters calls,
    Func<ControlState> describeLoops,
    TimeProvider time
)
{
    // Commands wait five seconds for a report, and two commands may ask at the same time.
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(2);

    // Checking an external key store sends it a request over the network, which its owner sees in a log. So this is done rarely.
    private static readonly TimeSpan StoresEvery = TimeSpan.FromMinutes(1);

    /// <summary>The checks, by the names in the metrics. The result is <see cref="Trouble.Absent"/> if the deployment does not have the server.</summary>
    public FrozenDictionary<string, CachedCheck<Trouble?>> Checks { get; } =
        new Dictionary<string, CachedCheck<Trouble?>>
        {
            ["kms"] = WatchedServer.Check(kms.FindTroubleAsync, time),
            ["xks"] = WatchedServer.Check(xks.FindTroubleAsync, time),
            ["vault"] = WatchedServer.Check(vault.FindTroubleAsync, time),
            ["kmip"] = WatchedServer.Check(kmip.FindTroubleAsync, time),
        }.ToFrozenDictionary();

    /// <summary>The number of custom key stores that can't be used. Null if it is not known now.</summary>
    public CachedCheck<int?> FailingStores { get; } = new(async cancel => (await kms.FindStoreTroublesAsync(cancel)).Count, StoresEvery, null, time);

    /// <summary>Returns the state of the deployment's servers, and the custom key stores that can't be used.</summary>
    public async Task<IEnumerable<ChildReport>> ReportAsync(CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(Within, cancel);
        var (ofKms, ofXks, ofVault, ofKmip, ofStores) = (
            kms.LookAsync(deadline.Token),
            xks.FindTroubleAsync(deadline.Token),
            vault.FindTroubleAsync(deadline.Token),
            kmip.FindTroubleAsync(deadline.Token),
            kms.FindStoreTroublesAsync(deadline.Token)
        );
        var loops = describeLoops();
        return
        [
            Report(ChildReport.KmsName, await ofKms) with
            {
                Limits = [.. calls.Listeners.SelectMany(listener => listener.ReadLimits()), .. loops.Limits ?? []],
            },
            .. Report("external key stores", xks.State.Now, await ofXks),
            .. Report("Vault's clients", vault.State.Now, await ofVault ?? vault.FindTroubleOfSecrets() ?? kms.FindTroubleOfSecrets(vault.Users)),
            .. Report(ChildReport.KmipName, kmip.State.Now, await ofKmip ?? kms.FindTroubleOfClients(kmip.Users)),
            .. kms.TroubleOfImport is { } late ? [Report("import", (false, late))] : Array.Empty<ChildReport>(),
            .. loops.Trouble is { } failure ? [Report("background work", (false, failure))] : Array.Empty<ChildReport>(),
            .. (await ofStores).Select(one => Report($"custom key store {one.Store}", (false, one.Cause))),
        ];
    }

    private static ChildReport[] Report(string name, (bool IsServing, string Text)? state, Trouble? trouble) =>
        state is not { } now ? []
        : now.IsServing && trouble is not null && trouble != Trouble.Absent ? [Report(name, (false, trouble.Text))]
        : [Report(name, now)];

    public static ChildReport Report(string name, (bool IsServing, string Text) state) =>
        new(name, state.IsServing ? ChildState.Running : ChildState.Waiting, 0, 1, state.Text);
}
