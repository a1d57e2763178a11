using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.AuditClient;
using Strongroom.CloudHsmCli.Clusters;
using Strongroom.CloudHsmCli.Configuration;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>
/// Reads the audit logs of the cluster's HSMs with one login of an admin: the logs of all HSMs, or only of the HSM in --hsm. If an HSM does
/// not answer, or a log has a gap, the command's answer is incomplete.
/// </summary>
internal sealed class ClusterLogs(Call call, ClusterLink link) : IAsyncDisposable
{
    // HSMs that are down have already been found before this time limit applies.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);

    private readonly List<HsmClient> _clients = [];
    private readonly List<HsmLog> _logs = [];
    private readonly ConcurrentDictionary<string, string> _missing = new(StringComparer.Ordinal);
    private List<HsmHistory> _histories = [];

    public static Option<string?> Hsm { get; } =
        new("--hsm") { Description = "read only this HSM's log (default: the merged logs of all HSMs)", HelpName = "HSM" };

    /// <summary>The logs of all HSMs, in the order of the HSM ids. Includes HSMs that do not answer.</summary>
    public IReadOnlyList<HsmLog> All => _logs;

    /// <summary>Whether the cluster has only this one HSM.</summary>
    public bool ClusterHasOneHsm { get; private init; }

    public IEnumerable<HsmLog> Reachable => _logs.Where(log => FindOutageCause(log) is null);

    /// <summary>Returns why the HSM of this log does not answer, or null if it answers.</summary>
    public string? FindOutageCause(HsmLog log) => _missing.GetValueOrDefault(log.Hsm);

    /// <summary>Finds the HSMs and logs in.</summary>
    /// <exception cref="CommandRefusedException">The cluster has no HSM with this id, or the HSM does not answer.</exception>
    public static async Task<ClusterLogs> OpenAsync(Call call)
    {
        var link = await call.LoggedInAsync();
        var wantedHsm = call.Get(Hsm);
        var hsms = await EveryHsm.FindAsync(link, wantedHsm, call.Cancel);
        var logs = new ClusterLogs(call, link) { ClusterHasOneHsm = hsms.Count == 1 };
        foreach (var hsm in hsms.Where(hsm => wantedHsm is null || hsm.Hsm == wantedHsm))
        {
            logs.Add(hsm.Name, hsm.Address);
            if (hsm.Cause is { } cause)
            {
                if (wantedHsm is not null)
                {
                    throw new CommandRefusedException($"{wantedHsm} does not answer: {cause}");
                }

                logs.MarkMissing(hsm.Name, cause);
            }
        }

        return logs._logs.Count > 0
            ? logs
            : throw new CommandRefusedException($"--hsm: the cluster has no HSM {wantedHsm}. It has: {string.Join(", ", hsms.Select(hsm => hsm.Name))}");
    }

    /// <summary>Records that the events of an HSM are missing from the answer.</summary>
    public void MarkMissing(string hsm, string cause) => _missing[hsm] = cause;

    /// <summary>Adds the gaps and the missing HSMs to an answer, and reports them as its lacks.</summary>
    public JsonObject AddGapsAndMissingHsms(JsonObject answer, params IReadOnlyList<LogGap> gaps)
    {
        foreach (var silent in _histories.Where(history => history.UnreachableReason is not null))
        {
            MarkMissing(silent.Hsm, silent.UnreachableReason!);
        }

        foreach (var gap in gaps)
        {
            call.Answer.Lacks(gap.Text);
        }

        foreach (var (hsm, cause) in _missing.Where(missing => gaps.All(gap => gap.Log != missing.Key)))
        {
            call.Answer.Lacks($"The events of {hsm} are missing: {cause}");
        }

        if (gaps.Count > 0)
        {
            var isTable = call.Get(CommonOptions.Output) == CommonOptions.Table;
            answer["uncovered"] = new JsonArray([.. gaps.Select(gap => isTable ? new JsonObject { ["gap"] = gap.Text } : gap.ToJson())]);
        }

        if (!_missing.IsEmpty)
        {
            answer["missing_hsms"] = new JsonArray([
                .. _missing
                    .OrderBy(missing => missing.Key, StringComparer.Ordinal)
                    .Select(missing => new JsonObject { ["hsm"] = missing.Key, ["cause"] = missing.Value }),
            ]);
        }

        return answer;
    }

    /// <summary>Opens a reader over the HSMs' logs. Without --hsm, it includes HSMs that left the cluster.</summary>
    public async Task<AuditReader> OpenReaderAsync()
    {
        var formerHsms = await HsmHistory.ListFormerAsync(link.Client, call.Cancel);
        _histories = call.Get(Hsm) is null ? formerHsms : [];
        foreach (var log in _logs)
        {
            var history = FindOutageCause(log) is { } cause
                ? new HsmHistory(log.Hsm) { UnreachableReason = cause }
                : await HsmHistory.AskAsync(log.Hsm, log.Source, call.Cancel);
            _histories.Add(history);
        }

        return new(_histories, AuditArchive.OfClient());
    }

    /// <summary>Returns the identity certificates of the HSMs that answer. The cluster's pinned connection vouches for them.</summary>
    public async Task<Dictionary<string, X509Certificate2[]>> AskForCertificatesAsync()
    {
        Dictionary<string, X509Certificate2[]> certificates = [];
        foreach (var log in Reachable.ToArray())
        {
            try
            {
                var parsed = new X509Certificate2Collection();
                parsed.ImportFromPem((await log.Source.ListAsync(call.Cancel)).Certificates);
                certificates[log.Hsm] = [.. parsed];
            }
            catch (HsmUnreachableException e) when (_logs.Count > 1)
            {
                MarkMissing(log.Hsm, e.Message);
            }
        }

        return certificates;
    }

    /// <summary>Adds and returns the logs of newly joined HSMs. Empty with --hsm, or if the request fails.</summary>
    public async Task<IReadOnlyList<HsmLog>> AddNewHsmsAsync(CancellationToken cancel)
    {
        try
        {
            var members = call.Get(Hsm) is null ? (await link.Client.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel)).Hsms : [];
            var newMembers = members.Where(member => !HasLog(member.Hsm)).ToArray();
            return [.. newMembers.Select(member => Add(member.Hsm, new HostAndPort(member.Address, (int)member.Port)))];
        }
        catch (Exception e) when (e is HsmRefusedException or HsmUnreachableException)
        {
            return [];
        }

        bool HasLog(string hsm) => _logs.Any(log => log.Hsm == hsm);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }
    }

    private HsmLog Add(string hsm, HostAndPort address)
    {
        var client = link.Client.At(address.Resolve(), AnswerWithin);
        _clients.Add(client);
        var log = new HsmLog(hsm, new AuditSource(client));
        _logs.Add(log);
        return log;
    }
}
