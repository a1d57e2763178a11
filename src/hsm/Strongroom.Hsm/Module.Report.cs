using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.ClusterKeyRotation;
using Strongroom.Hsm.Settings;
using Strongroom.Metrics;

namespace Strongroom.Hsm;

public sealed partial class Module
{
    // The size of a report is limited.
    private const int MaxNamedKeys = 256;

    public ModuleReport ReadReport()
    {
        var state = _parts.State;
        var log = _parts.Log?.ReadStatus();
        var rotation = Rotation.Status;
        return new ModuleReport
        {
            Users = (ulong)state.Users.Count,
            MaxUsers = Accounts.MaxUsers,
            Keys = (ulong)state.Objects.Count,
            Sessions = (ulong)_parts.Budget.Sessions.Count,
            Operations = _parts.Counters.CountDone(),
            Signatures = _parts.Counters.CountSignatures(),
            LastChange = state.LastChange,
            LacksKmsKeys = !KmsServers.IsHolder,
            HasKmsServers = !state.Kms.Servers.IsEmpty,
            KmsLagSeconds = state.Kms.Servers.Keys.ToDictionary(server => server, LagSecondsOf),
            OlderTrustedKeys = [.. _parts.History.FindOlderTrustedKeys().Take(MaxNamedKeys)],
            UndecidedProtections = DeclinedProtections.ListUndecided(state),
            KeysWithoutId = state.Objects.WithoutId.Describe(state.Users.All.Select(user => (user.Id, user.Name))),
            StoreMembers = [.. ReadStoreMembers()],
            Audit = new(
                (ulong)(log?.Used ?? 0),
                (ulong)(log?.Capacity ?? 0),
                IsSkipping: log is { IsFull: true } or { Failure: not null },
                IsRefusing: !Audit.Admits
            ),
            Approvals = new((ulong)state.Quorum.Highest, CountApprovers(), state.Settings.NamedApprovals, [.. FindUsersSharingAKey()])
            {
                RefusesPasswords = !_parts.AdminCredentials.PasswordsMayApprove(QuorumService.Cluster),
            },
            Rotation = new(
                (ulong)rotation.RecordsLeft,
                (ulong)rotation.OldKeys,
                RotationStatus.ToUnixSeconds(rotation.KeptUntil),
                RotationStatus.ToUnixSeconds(rotation.Next),
                [.. rotation.Lacking]
            ),
            Fips = Mode == ClusterMode.Fips ? _parts.Fips.ReadReport() : null,
        };
    }

    public LimitUse[] ReadLimits() => [_parts.Instances.ReadLimit(), .. _parts.Budget.ReadLimits()];

    private ulong CountApprovers() => (ulong)_parts.State.Users.All.Count(user => user is { Role: Role.Admin, Approves: true });

    private IEnumerable<string> FindUsersSharingAKey() =>
        Strongroom.Hsm.Quorum.Approvers.WithSharedKeys(_parts.State.Users.All).Select(user => user.Name).Distinct().Take(MaxNamedUsers);

    private ulong LagSecondsOf(string server) => (ulong)_parts.TokenEpochs.LagOf(server).TotalSeconds;

    private IEnumerable<StoreMemberReport> ReadStoreMembers() =>
        from member in StoreMembers
        let name = ToMetricLabel(member.Name, 30) // name and address share 80 characters of a metric's name
        select new StoreMemberReport(name, ToMetricLabel(member.Address, 80 - name.Length), member.Trouble is null);
}
