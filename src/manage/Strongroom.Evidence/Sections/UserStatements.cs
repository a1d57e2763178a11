using System.Text.Json.Nodes;
using Strongroom.Audit.Exports;
using Strongroom.Audit.Records;
using Strongroom.Wire;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about who had which role when, and about failed logins.</summary>
internal static class UserStatements
{
    private static readonly TargetUser FirstAdmin = new((int)Wire.Role.Admin, "admin");

    /// <summary>Returns one statement for each user that existed in the period. A name that was deleted and created again has two.</summary>
    public static IEnumerable<EvidenceStatement> DescribeRoles(IReadOnlyList<WireUser> users, LogHistory history)
    {
        var existing = users.ToDictionary(user => new TargetUser((int)user.Role, user.Name));
        var created = new Dictionary<TargetUser, AuditEntry>();
        var tenures = new List<Tenure>();
        foreach (var entry in history.AllEntriesOf(Topic.Users).Where(entry => entry.Event.Result == 0))
        {
            switch (entry.Event)
            {
                case { Operation: AuditOperation.Activate }:
                    created.TryAdd(FirstAdmin, entry);
                    break;
                case { Operation: AuditOperation.CreateUser, Target: { } user }:
                    created.TryAdd(user, entry);
                    break;
                case { Operation: AuditOperation.DeleteUser, Target: { } user }:
                    created.Remove(user, out var creation);
                    tenures.Add(new Tenure(user, creation, Deletion: entry, Now: null));
                    break;
            }
        }

        var undeleted = created.Keys.Union(existing.Keys);
        WireUser? Present(TargetUser user) => existing.TryGetValue(user, out var now) ? now : null;
        tenures.AddRange(undeleted.Select(user => new Tenure(user, created.GetValueOrDefault(user), Deletion: null, Present(user))));
        bool IsOutsidePeriod(Tenure tenure) => tenure.Creation?.Event.Time >= history.Period.Until || tenure.Deletion?.Event.Time < history.Period.Since;
        return tenures
            .Where(tenure => !IsOutsidePeriod(tenure))
            .OrderBy(tenure => tenure.User.Role)
            .ThenBy(tenure => tenure.User.Name, StringComparer.Ordinal)
            .Select(DescribeTenure);
    }

    /// <summary>Returns one statement for all failures with the same user, address and result.</summary>
    public static IEnumerable<EvidenceStatement> DescribeFailedLogins(LogHistory history)
    {
        foreach (var group in history.InPeriod(Topic.FailedLogins).GroupBy(entry => (entry.Event.Target, entry.Subject.Address, entry.Event.Result)))
        {
            AuditEntry[] entries = [.. group];
            var first = entries[0].Event.Time;
            var last = entries[^1].Event.Time;
            var result = StandardNames.OfResult(group.Key.Result);
            var when =
                entries.Length == 1 ? $"once, at {Period.Format(first)}" : $"{entries.Length} times between {Period.Format(first)} and {Period.Format(last)}";
            var source = group.Key.Address is "" ? "the HSM's own machine" : group.Key.Address;
            yield return EvidenceStatement.Warning(
                $"The login as {EventStatement.FormatTarget(entries[0])} from {source} failed with {result} {when}.",
                EvidenceStatement.Logged,
                new JsonObject
                {
                    ["user"] = group.Key.Target?.Name,
                    ["role"] = group.Key.Target is { } user ? StandardNames.OfRole(user.Role) : null,
                    ["address"] = group.Key.Address,
                    ["result"] = result,
                    ["count"] = entries.Length,
                    ["first"] = Period.FormatIso(first),
                    ["last"] = Period.FormatIso(last),
                },
                entries
            );
        }
    }

    private static EvidenceStatement DescribeTenure(Tenure tenure)
    {
        var (user, creation, deletion, presentUser) = tenure;
        var isGoneUnlogged = presentUser is null && deletion is null;
        var role = StandardNames.OfRole(user.Role);
        return new EvidenceStatement(
            FormatTenure(tenure, role),
            deletion is null ? EvidenceStatement.Observed : EvidenceStatement.Logged,
            new JsonObject
            {
                ["user"] = user.Name,
                ["role"] = role,
                ["from"] = Period.FormatIso(creation?.Event.Time),
                ["to"] = Period.FormatIso(deletion?.Event.Time),
                ["exists"] = presentUser is not null,
                ["second_factor"] = presentUser?.MultiFactor,
                ["approves"] = presentUser?.Approves,
                ["locked"] = presentUser?.Locked,
            },
            [.. new[] { creation, deletion }.OfType<AuditEntry>()]
        )
        {
            NeedsAttention = presentUser is { Locked: true } || isGoneUnlogged,
        };
    }

    private static string FormatTenure(Tenure tenure, string role)
    {
        var name = tenure.User.Name;
        var from = tenure.Creation is null ? "a time that the logs do not show" : Period.Format(tenure.Creation.Event.Time);
        if (tenure.Now is { } present)
        {
            return $"{name} has had the role {role} since {from}. The user has {(present.MultiFactor ? "a" : "no")} second factor."
                + (present.Approves ? " The user has a key for approvals." : "")
                + (present.Locked ? " The user is locked." : "");
        }

        return tenure.Deletion is null
            ? $"{name} had the role {role} from {from}. The user no longer exists, but the logs do not show the deletion."
            : $"{name} had the role {role} from {from} to {Period.Format(tenure.Deletion.Event.Time)}.";
    }

    private sealed record Tenure(TargetUser User, AuditEntry? Creation, AuditEntry? Deletion, WireUser? Now);
}
