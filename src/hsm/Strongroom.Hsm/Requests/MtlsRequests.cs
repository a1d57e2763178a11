using System.Text;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Mtls;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Requests;

/// <summary>
/// Decides which clients may connect. If the cluster enforces mTLS, clients need a certificate from a CA that is registered as trust
/// anchor. The listener checks the certificates and closes connections.
/// </summary>
public sealed class MtlsRequests
{
    private readonly ClusterView _state;
    private readonly Journal _journal;
    private readonly Logins _logins;
    private readonly QuorumGate _gate;
    private readonly MtlsKeeper _mtls;

    internal MtlsRequests(ClusterView state, Journal journal, Logins logins, QuorumGate gate, MtlsKeeper mtls)
    {
        _state = state;
        _journal = journal;
        _logins = logins;
        _gate = gate;
        _mtls = mtls;
    }

    /// <summary>Raised after every change of the trust anchors or of their enforcement, by any HSM. The handler must not block.</summary>
    public event Action? Changed
    {
        add => _state.MtlsChanged += value;
        remove => _state.MtlsChanged -= value;
    }

    /// <summary>The registered trust anchors, by reference. No login needed.</summary>
    public IReadOnlyList<ClientTrustAnchor> Anchors => [.. _state.Anchors.Values.OrderBy(anchor => anchor.Reference)];

    public bool HasAnchors => !_state.Anchors.IsEmpty;

    public bool IsEnforced => _state.IsMtlsEnforced;

    /// <summary>Returns whether clients need a certificate. For logged-in users.</summary>
    public Outcome<bool> GetEnforcement(CallingInstance caller)
    {
        Outcome permitted = Permissions.Check(_logins.Current(caller), Permission.ReadMtlsEnforcement);
        return permitted.IsOk ? _state.IsMtlsEnforced : permitted.Cause;
    }

    /// <summary>Registers a trust anchor.</summary>
    /// <param name="read">Checks the anchor's certificates and returns them in PEM, from the issuing CA to the root.
    /// It is called only if the caller may register them.</param>
    /// <param name="describe">Names the certificates for approvers.</param>
    public async ValueTask<Outcome<ClientTrustAnchor>> RegisterAnchorAsync(
        CallingInstance caller,
        Func<Outcome<string>> read,
        Func<string, string> describe,
        CancellationToken cancel
    )
    {
        AuditSubject who = caller.Subject;
        Outcome<string> pem = _gate.CheckRole(caller, Permission.ChangeTrustAnchors).Cause ?? read();
        Outcome<ClientTrustAnchor> done = pem.IsOk
            ? await _gate.RunAsync(
                caller,
                Permission.ChangeTrustAnchors,
                mandate => _mtls.RegisterAsync(mandate, pem.Value, cancel),
                operationText: $"accept clients of the CA {describe(pem.Value)}"
            )
            : pem.Cause;
        _journal.LogManagement(caller, Events.RegisterTrustAnchor.Of(who, done.Rv, done.IsOk ? $"anchor {done.Value.Reference}" : null));
        return done;
    }

    /// <summary>Removes a trust anchor. Connections whose certificate depends on it end.</summary>
    public async ValueTask<Outcome> DeregisterAnchorAsync(CallingInstance caller, int reference, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;

        // A later anchor can get the same reference. So the text that admins approve also identifies the certificates.
        string fingerprintText = _state.Anchors.TryGetValue(reference, out ClientTrustAnchor? anchor)
            ? $" with the SHA-256 {SignerKey.Fingerprint(Encoding.UTF8.GetBytes(anchor.Certificates))}"
            : "";
        Outcome done = await _gate.RunAsync(
            caller,
            Permission.ChangeTrustAnchors,
            mandate => _mtls.DeregisterAsync(mandate, reference, cancel),
            operationText: $"remove the trust anchor {reference}{fingerprintText}"
        );
        _journal.LogManagement(caller, Events.DeregisterTrustAnchor.Of(who, done.Rv, done.IsOk ? $"anchor {reference}" : null));
        return done;
    }

    /// <summary>
    /// Sets whether clients need a certificate. Connections without one then end. As in CloudHSM, only the user "admin" can do this, over a
    /// connection with a client certificate.
    /// </summary>
    /// <param name="callerAnchor">The trust anchor of the caller's certificate; null if the connection has none.</param>
    public async ValueTask<Outcome> SetEnforcementAsync(CallingInstance caller, bool isEnforced, ClientTrustAnchor? callerAnchor, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome done = await SetAsync();
        string level = isEnforced ? "cluster" : "none";
        _journal.LogManagement(caller, Events.SetMtlsEnforcement.Of(who, done.Rv, done.IsOk ? level : null));
        return done;

        async ValueTask<Outcome> SetAsync()
        {
            Login? login = _logins.Current(caller);
            if (Permissions.CheckRole(login, Permission.SetMtlsEnforcement) is { IsOk: false } refusal)
            {
                return refusal;
            }

            if (login!.Name != UserNames.FirstAdmin)
            {
                return Refusals.MtlsByAdminOnly;
            }

            if (callerAnchor is null)
            {
                return Refusals.MtlsOverMtlsOnly;
            }

            return await _gate.RunAsync(
                caller,
                Permission.SetMtlsEnforcement,
                mandate => _mtls.EnforceAsync(mandate, isEnforced, callerAnchor, cancel),
                operationText: isEnforced ? "refuse clients without a certificate" : "accept clients without a certificate"
            );
        }
    }
}
