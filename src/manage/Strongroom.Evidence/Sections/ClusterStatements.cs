using System.Text.Json.Nodes;
using Strongroom.Wire;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about the HSMs, the quorum and the settings.</summary>
internal static class ClusterStatements
{
    public static IEnumerable<EvidenceStatement> DescribeHsms(PresentState state, LogHistory history)
    {
        var starts = history.AllEntriesOf(Topic.Hsms).Where(entry => entry.Event.Operation == AuditOperation.Start).ToList();

        // The last start before the period shows which version ran when the period began.
        var earlierStarts = starts.Where(entry => entry.Event.Time < history.Period.Since);
        var lastEarlierStarts = earlierStarts.GroupBy(entry => entry.Log.Hsm).Select(ofHsm => ofHsm.Last());
        AuditEntry[] shown = [.. lastEarlierStarts, .. history.InPeriod(Topic.Hsms)];
        return
        [
            .. state.Hsms.Select(hsm => DescribeHsm(hsm, LastStartOf(hsm))),
            .. state.Hsms.Any(hsm => hsm.Info?.Mode == "FIPS") ? FipsStatements.DescribeRuns(shown, starts) : [],
            .. shown.Select(EventStatement.Of),
        ];

        AuditEntry[] LastStartOf(ObservedHsm hsm) => [.. starts.Where(entry => entry.Log.Hsm == hsm.Place.Hsm).TakeLast(1)];
    }

    public static IEnumerable<EvidenceStatement> DescribeRules(PresentState state, LogHistory history)
    {
        var changes = history.AllEntriesOf(Topic.Rules).Where(entry => entry.Event.Result == 0).ToList();
        (QuorumService Service, string Subject, ulong Approvals)[] services =
        [
            (QuorumService.User, "users", state.Quorum.User),
            (QuorumService.Quorum, "the quorum", state.Quorum.Quorum),
            (QuorumService.Cluster, "the cluster's settings and HSMs", state.Quorum.Cluster),
        ];
        foreach (var (service, subject, approvals) in services)
        {
            yield return new EvidenceStatement(
                approvals > 1 ? $"Changes of {subject} need the approvals of {approvals} admins." : $"One admin can change {subject} without approvals.",
                EvidenceStatement.Observed,
                new JsonObject { ["service"] = service.ToString().ToLowerInvariant(), ["approvals"] = approvals },
                LastChange(AuditOperation.SetQuorum, $"{service} ")
            );
        }

        yield return new EvidenceStatement(
            state.RequiresClientCertificates ? "Clients need a certificate." : "Clients do not need a certificate.",
            EvidenceStatement.Observed,
            new JsonObject { ["client_certificates"] = state.RequiresClientCertificates },
            LastChange(AuditOperation.SetMtlsEnforcement, detail: "")
        );
        foreach (var (name, value) in state.Settings)
        {
            yield return new EvidenceStatement(
                $"The setting {name} is {value}.{FipsStatements.WeaknessOf(name, value)}",
                EvidenceStatement.Observed,
                new JsonObject { ["setting"] = name, ["value"] = value },
                LastChange(AuditOperation.ChangeSetting, $"{name}=")
            )
            {
                NeedsAttention = FipsStatements.WeaknessOf(name, value) is not null,
            };
        }

        AuditEntry[] LastChange(AuditOperation operation, string detail) =>
            [.. changes.Where(entry => entry.Event.Operation == operation && entry.Event.Detail.Contains(detail, StringComparison.Ordinal)).TakeLast(1)];
    }

    private static EvidenceStatement DescribeHsm(ObservedHsm hsm, AuditEntry[] start)
    {
        var (id, address, _, zone) = hsm.Place;
        var facts = new JsonObject
        {
            ["hsm"] = id,
            ["address"] = address,
            ["zone"] = zone,
            ["answers"] = hsm.Info is not null,
        };
        if (hsm.Info is not { } info)
        {
            return EvidenceStatement.Warning($"{id} at {address} in zone {zone} does not answer.", EvidenceStatement.Observed, facts);
        }

        facts["version"] = info.Version;
        facts["mode"] = info.Mode;
        facts["fips_provider"] = info.FipsProvider;
        facts["root_of_trust"] = info.RootOfTrust;
        var weakness = RootOfTrustStatements.DescribeWeakness(info.RootOfTrust);
        var module = info.FipsProvider ? "It now uses OpenSSL's FIPS provider" : "It now uses OpenSSL without a FIPS provider, which is not a validated module";
        return new EvidenceStatement(
            $"{id} at {address} in zone {zone} runs version {info.Version} in mode {info.Mode}. {module}. Its root of trust is now {info.RootOfTrust}.{weakness}",
            EvidenceStatement.Observed,
            facts,
            start
        )
        {
            NeedsAttention = weakness.Length > 0,
        };
    }
}
