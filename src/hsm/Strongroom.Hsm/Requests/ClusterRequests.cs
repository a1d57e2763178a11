using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>The cluster's description, settings and certificate.</summary>
public sealed class ClusterRequests
{
    private readonly ModuleOptions _options;
    private readonly ClusterMode _mode;
    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Journal _journal;
    private readonly Logins _logins;
    private readonly QuorumGate _gate;

    internal ClusterRequests(ModuleOptions options, ClusterMode mode, ClusterView state, Committer committer, Journal journal, Logins logins, QuorumGate gate)
    {
        _options = options;
        _mode = mode;
        _state = state;
        _committer = committer;
        _journal = journal;
        _logins = logins;
        _gate = gate;
    }

    /// <summary>Raised on the thread that applies commits.</summary>
    public event Action? SettingsChanged
    {
        add => _state.SettingsChanged += value;
        remove => _state.SettingsChanged -= value;
    }

    public bool AllowsLocalSocket => _state.Settings.LocalSocket;

    public bool AllowsUnsealedRestart => _state.Settings.RestartUnsealed;

    public bool RequiresFipsProvider => _state.Settings.RequireFipsProvider;

    /// <summary>Whether this HSM must not serve, because the cluster requires a FIPS provider.</summary>
    public bool LacksFipsProvider => RequiresFipsProvider && !_options.FipsProvider;

    private IEnumerable<ClusterSetting> OfferedSettings => ClusterSetting.All.Where(setting => !setting.IsOfFipsMode || _mode == ClusterMode.Fips);

    public ClusterInfo GetInfo() => new(_options.Cluster, _options.Hsm, _state.Users.IsActive, _mode, _options.FipsProvider);

    /// <summary>Counts the keys that were created or changed after a commit. For the administrator of the host, who makes backups.</summary>
    public ulong CountKeysAfter(ulong sequence) => (ulong)_state.Objects.CountKeysAfter(sequence);

    /// <summary>Returns the settings that admins can change. For logged-in users.</summary>
    public Outcome<ClusterSettings> GetSettings(CallingInstance caller)
    {
        Outcome permitted = Permissions.Check(_logins.Current(caller), Permission.ReadSettings);
        return permitted.IsOk ? _state.Settings : permitted.Cause;
    }

    public IReadOnlyList<(string Name, string Value)> ListPublicSettings() =>
        [.. OfferedSettings.Where(setting => setting.IsOpen).Select(setting => (setting.Name, setting.Show(_state.Settings)))];

    /// <summary>Returns the settings by name: all for logged-in users, only the public ones for others.</summary>
    public Outcome<IReadOnlyList<(string Name, string Value)>> ListSettings(CallingInstance caller)
    {
        Login? login = _logins.Current(caller);
        Outcome permitted = Permissions.Check(login, Permission.ReadClusterInfo);
        bool seesAll = Permissions.Check(login, Permission.ReadSettings).IsOk;
        var visible = OfferedSettings.Where(setting => seesAll || setting.IsOpen);
        var shown = visible.Select(setting => (setting.Name, setting.Show(_state.Settings)));
        return permitted.IsOk ? shown.ToArray() : permitted.Cause;
    }

    /// <summary>Changes all the named settings or none. For admins, with the approvals for cluster changes.</summary>
    public async ValueTask<Outcome> ChangeSettingsAsync(CallingInstance caller, IReadOnlyList<(string Name, string Value)> changes, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        // Apply the changes to the defaults, only to check and log them. The commit applies them to the real settings.
        Outcome<ClusterSettings> wanted = ApplyChanges(ClusterSettings.Default, changes);
        // Log only known names and values, not other text that the user has typed.
        var changedNames = changes.Select(change => change.Name);
        var named = ClusterSetting.All.Where(setting => changedNames.Contains(setting.Name));
        string? detail = wanted.IsOk ? string.Join(' ', named.Select(setting => $"{setting.Name}={setting.Show(wanted.Value)}")) : null;

        // Admins must not be asked to approve a change that will fail.
        Cause? refusal = _gate.CheckRole(caller, Permission.ChangeSettings).Cause ?? wanted.Cause ?? RefuseSettings(wanted.Value);
        string text = $"change the cluster's settings: {detail}";
        Outcome done = refusal ?? await _gate.RunAsync(caller, Permission.ChangeSettings, Commit, operationText: text);
        _journal.LogManagement(caller, Events.ChangeSetting.Of(who, done.Rv, detail));
        return done;

        ValueTask<Outcome> Commit(Mandate mandate) => _committer.TryAsync(mandate, view => ProposeSettings(view, changes), cancel);
    }

    /// <summary>Turns auto-join on in a cluster that has no admin yet. The creator of the cluster can do this.</summary>
    public async ValueTask<Outcome> LetHsmsJoinAsync(CancellationToken cancel)
    {
        Outcome done = await _committer.TryAsync(
            _ =>
                _state.Users.IsActive
                    ? Proposal.Refuse<Outcome>(Refusals.AdminsDecide)
                    : Proposal.Write(Outcome.Ok, Change.Put(ClusterSettings.Path, (_state.Settings with { AutoJoin = true }).Write())),
            cancel
        );
        await _journal.RecordAsync(AuditOperation.ChangeSetting, "auto-join=on", done.Rv);
        return done;
    }

    /// <summary>Turns require-fips-provider off. The caller must have checked the admins with <see cref="Module.ProveAdminsAsync"/>.</summary>
    public async ValueTask<Outcome> WaiveFipsProviderAsync(CancellationToken cancel)
    {
        Outcome done = await _committer.TryAsync(
            _ => Proposal.Write(Outcome.Ok, Change.Put(ClusterSettings.Path, (_state.Settings with { RequireFipsProvider = false }).Write())),
            cancel
        );
        await _journal.RecordAsync(AuditOperation.ChangeSetting, "require-fips-provider=off, by the admins who accepted the store", done.Rv);
        return done;
    }

    /// <summary>Whether the caller may request a new certificate for the cluster. Only admins may.</summary>
    public Outcome MayRequestCertificate(CallingInstance caller) => Permissions.Check(_logins.Current(caller), Permission.RequestCertificate);

    /// <summary>Generates the cluster's next TLS key. For admins.</summary>
    /// <param name="generate">Generates the key, and stores it with <see cref="MembershipRequests"/>.</param>
    public ValueTask<Outcome> RequestNextKeyAsync(CallingInstance caller, Func<Mandate, ValueTask<Outcome>> generate) =>
        ChangeCertificateAsync(caller, Permission.RequestCertificate, "request for the next key", generate);

    /// <summary>Whether the caller may check the certificate of this HSM's TPM. Only admins may.</summary>
    public Outcome MayCheckTpm(CallingInstance caller) => Permissions.Check(_logins.Current(caller), Permission.CheckTpm);

    /// <summary>Whether the caller's role may change settings. This does not look at approvals.</summary>
    public Outcome MayChangeSettings(CallingInstance caller) => Permissions.CheckRole(_logins.Current(caller), Permission.ChangeSettings);

    /// <summary>Replaces the cluster's certificate. For admins, with the approvals that changes of the cluster need.</summary>
    /// <param name="renew">Replaces the certificate. It must pass the mandate to <see cref="MembershipRequests"/>.</param>
    /// <param name="describe">Names the certificates for approvers. Called only for an admin.</param>
    public ValueTask<Outcome> RenewCertificateAsync(CallingInstance caller, Func<string> describe, Func<Mandate, ValueTask<Outcome>> renew)
    {
        string? operationText = _gate.CheckRole(caller, Permission.RenewCertificate).IsOk ? $"install the certificate {describe()}" : null;
        return ChangeCertificateAsync(caller, Permission.RenewCertificate, detail: null, renew, operationText);
    }

    private Cause? RefuseSettings(ClusterSettings wanted) => wanted.RequireFipsProvider && !_options.FipsProvider ? Refusals.NoFipsProvider : null;

    private Proposal<Outcome> ProposeSettings(ISealedView view, IReadOnlyList<(string Name, string Value)> requested)
    {
        ClusterSettings settings = ApplyChanges(_state.Settings, requested).Value;
        Change[] unwrap = settings.TrustedGcmUnwrap == _state.Settings.TrustedGcmUnwrap ? [] : [GcmUnwrapRecord.Put(settings.TrustedGcmUnwrap)];
        var declined = DeclinedProtections.Record(view, requested.Select(change => change.Name), settings);
        return Proposal.Write(Outcome.Ok, [Change.Put(ClusterSettings.Path, settings.Write()), .. unwrap, .. declined]);
    }

    private async ValueTask<Outcome> ChangeCertificateAsync(
        CallingInstance caller,
        Permission permission,
        string? detail,
        Func<Mandate, ValueTask<Outcome>> change,
        string? operationText = null
    )
    {
        AuditSubject who = caller.Subject;
        Outcome done = await _gate.RunAsync(caller, permission, change, operationText: operationText);
        _journal.LogManagement(caller, Events.RenewCertificate.Of(who, done.Rv, detail));
        return done;
    }

    private Outcome<ClusterSettings> ApplyChanges(ClusterSettings settings, IReadOnlyList<(string Name, string Value)> changes)
    {
        foreach ((string name, string value) in changes)
        {
            if (ClusterSetting.Find(name) is not { } setting)
            {
                return Refusals.SettingUnknown;
            }

            if (!OfferedSettings.Contains(setting))
            {
                return Refusals.SettingOfFipsMode;
            }

            if (setting.Change(settings, value) is not { } changed)
            {
                return Refusals.SettingValue;
            }

            settings = changed;
        }

        return settings;
    }
}
