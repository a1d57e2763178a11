namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>Registers a CA. The cluster then accepts client certificates that it issued. For admins.</summary>
    /// <param name="certificates">PEM: the issuing CA first, the root last.</param>
    /// <returns>The number of the trust anchor.</returns>
    public async Task<ulong> RegisterTrustAnchorAsync(string certificates, CancellationToken cancel = default) =>
        (await CallAsync<RegisterTrustAnchorRequest, RegisterTrustAnchorReply>(new(certificates), cancel).InContext()).Reference;

    /// <summary>Removes a CA that was registered for client certificates. Connections that depend on it end.</summary>
    public Task DeregisterTrustAnchorAsync(ulong reference, CancellationToken cancel = default) =>
        CallAsync<DeregisterTrustAnchorRequest, DeregisterTrustAnchorReply>(new(reference), cancel);

    /// <summary>Returns the registered CAs for client certificates. No login needed.</summary>
    public async Task<WireTrustAnchor[]> ListTrustAnchorsAsync(CancellationToken cancel = default) =>
        (await CallAsync<ListTrustAnchorsRequest, ListTrustAnchorsReply>(new(), cancel).InContext()).Anchors;

    /// <summary>Whether clients need a certificate.</summary>
    public async Task<bool> GetMtlsEnforcementAsync(CancellationToken cancel = default) =>
        (await CallAsync<GetMtlsEnforcementRequest, GetMtlsEnforcementReply>(new(), cancel).InContext()).Enforced;

    /// <summary>Sets whether clients need a certificate. Only the user named admin can do this, over a connection with a certificate.</summary>
    public Task SetMtlsEnforcementAsync(bool enforced, CancellationToken cancel = default)
    {
        // The HSM did not ask for a certificate on connections that were opened before the trust anchor was registered. So replace them.
        if (_options.ClientCertificate is not null)
        {
            _pool.RenewConnections();
        }

        return CallAsync<SetMtlsEnforcementRequest, SetMtlsEnforcementReply>(new(enforced), cancel);
    }
}
