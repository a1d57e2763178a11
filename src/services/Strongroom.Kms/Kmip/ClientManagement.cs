using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Kmip;
using Strongroom.Kms.Access;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Kmip;

/// <summary>The operations of the KMS API that create, renew, revoke and list KMIP's clients.</summary>
internal sealed class ClientManagement(RecordStore records, KeyAccess access, RightsApproval rights, TimeProvider time)
{
    private const int MaxClientsOfAccount = 10_000;
    private const int MaxCertificates = 4;
    public const string LockName = "kmip-clients";

    public async Task<JsonObject> CreateAsync(AwsCall call, CancellationToken cancel)
    {
        var account = call.Caller.AccountId;
        var userName = call.Input.Text("UserName");
        var foundUser = call.Rights.FindUser(account, userName);
        var scope = KmipScope.Of(call, call.Input.OptionalText("Scope") ?? foundUser?.Name ?? userName);
        KmipAccess.RequireOperator(call, scope);
        await records.ReadNewestAsync();
        var keyName = ChooseKey(call, scope);
        var key = access.RequireForKmipScope(call, scope, keyName).Record;
        var user = foundUser ?? throw KmsErrors.NotFound($"The account {account} has no user {userName}.");
        RequireCredentialRight(call, user.Arn);
        var newClient = new KmipClient(account, call.Region, call.Input.Text("ClientName"), user.Id, user.Arn, scope.Name, key.Id, []);
        RequireScopeUsesKey(scope, key.Id);
        var certificate = ReadCertificate(call);

        // A repeated call changes nothing, so it needs no approval.
        if (records.State.Kmip.Client(newClient.Path) is { } existing && IsRepeat(existing))
        {
            return Show(call, existing);
        }

        var approvalText = KmipOperationTexts.CreateClient(newClient, call.Input.Blob("Certificate")!);
        Task<KmipClient> CommitAsync() => records.ChangeUnderLockAsync(LockName, Create, cancel);
        return Show(call, await rights.RunAsync(approvalText, CommitAsync, cancel));

        KmipClient Create(ChangeSet set)
        {
            // Check again, because the key and the scope may have changed meanwhile.
            set.RequireKey(key, KeyNeed.NotEnding);
            access.RequireForKmipScope(call, scope, keyName);
            RequireScopeUsesKey(scope, key.Id);
            if (set.KmipClient(newClient.Path) is { } old)
            {
                return IsRepeat(old)
                    ? old
                    : throw KmsErrors.AlreadyExists($"The KMIP client {newClient.Name} exists with another user, scope, key or certificate.");
            }

            if (set.State.Kmip.Clients.Count(other => other.Account == account) >= MaxClientsOfAccount)
            {
                throw KmsErrors.LimitExceeded($"An account can have at most {MaxClientsOfAccount} KMIP clients.");
            }

            if (!call.Input.ContainsKey("Scope") && IsOfEarlierUser(newClient, user.Created))
            {
                throw KmsErrors.Invalid(
                    $"The scope {newClient.Scope} has objects that are older than this user. Name the scope to confirm that the user gets them."
                );
            }

            return AddCertificate(set, newClient, certificate);
        }

        bool IsRepeat(KmipClient old) => old == newClient with { Certificates = old.Certificates } && old.Certificate(certificate.Fingerprint) is not null;
    }

    public async Task<JsonObject> RenewAsync(AwsCall call, CancellationToken cancel)
    {
        await records.ReadNewestAsync();
        var existing = RequireClient(call, records.State.Kmip.Client);
        var certificate = ReadCertificate(call);
        RequireCredentialRight(call, existing.UserArn);
        if (existing.HasUser(call) && existing.Certificate(certificate.Fingerprint) is not null)
        {
            return Show(call, existing);
        }

        var approvalText = KmipOperationTexts.RenewClient(existing, call.Input.Blob("Certificate")!);
        Task<KmipClient> CommitAsync() => records.ChangeUnderLockAsync(LockName, Renew, cancel);
        return Show(call, await rights.RunAsync(approvalText, CommitAsync, cancel));

        // The client may have changed since the checks above.
        KmipClient Renew(ChangeSet set)
        {
            var old = RequireClient(call, set.KmipClient);
            RequireCredentialRight(call, old.UserArn);
            if ((old.UserId, old.Scope) != (existing.UserId, existing.Scope))
            {
                throw KmsErrors.NotFound($"The KMIP client {old.Name} was replaced during its renewal. Check its user and scope, and try again.");
            }

            if (!old.HasUser(call))
            {
                throw KmsErrors.NotFound($"The user {old.UserName} was deleted. Create a client for another user, with the scope {old.Scope}.");
            }

            if (old.Certificate(certificate.Fingerprint) is not null)
            {
                return old;
            }

            if (old.Certificates.Length < MaxCertificates)
            {
                return AddCertificate(set, old, certificate);
            }

            var expired = Array.Find(old.Certificates, stored => stored.NotAfter < time.GetUtcNow())
                ?? throw KmsErrors.LimitExceeded($"A KMIP client can have at most {MaxCertificates} certificates. Revoke an old one by its fingerprint.");
            return AddCertificate(set, old with { Certificates = [.. old.Certificates.Except([expired])] }, certificate);
        }
    }

    public Task<JsonObject> RevokeAsync(AwsCall call, CancellationToken cancel)
    {
        var fingerprint = call.Input.OptionalText("Fingerprint"); // Null revokes all certificates.
        return records.ChangeUnderLockAsync(LockName, Revoke, cancel);

        JsonObject Revoke(ChangeSet set)
        {
            var old = RequireClient(call, set.KmipClient);
            var keptCertificates = fingerprint is null ? [] : Array.FindAll(old.Certificates, other => other.Fingerprint != fingerprint);
            if (keptCertificates is [])
            {
                set.Delete(old.Path);
                return [];
            }

            if (keptCertificates.Length == old.Certificates.Length)
            {
                throw KmsErrors.NotFound($"The KMIP client {old.Name} has no certificate {fingerprint}.");
            }

            set.Put(old with { Certificates = keptCertificates });
            return [];
        }
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        KmipAccess.RequireOperator(call, scope: null);
        var clients = records
            .State.Kmip.Clients.Where(client => (client.Account, client.Region) == (call.Caller.AccountId, call.Region))
            .OrderBy(client => client.Name, StringComparer.Ordinal);
        return Task.FromResult(Paging.CreatePage(call, "Clients", defaultLimit: 100, clients, client => client.Name, client => Show(call, client)));
    }

    /// <summary>Returns the request's client, if the caller has the operation's permission for its scope.</summary>
    public static KmipClient RequireClient(AwsCall call, Func<string, KmipClient?> byPath)
    {
        var client = byPath(KmipClient.PathOf(call.Caller.AccountId, call.Region, call.Input.Text("ClientName")));
        KmipAccess.RequireOperator(call, client?.FullScope);
        return client ?? throw KmsErrors.NotFound($"There is no KMIP client {call.Input.Text("ClientName")} in {call.Region}.");
    }

    // A certificate is a credential of the user, so the caller must be allowed to create that user's access keys.
    // Otherwise, a caller with only kms:* could read all objects.
    private static void RequireCredentialRight(AwsCall call, string user) => call.Rights.ForOtherResource().Require("iam:CreateAccessKey", user);

    private static KmipClient AddCertificate(ChangeSet set, KmipClient client, KmipCertificate certificate)
    {
        if (set.State.Kmip.ClientWith(certificate.Fingerprint) is not null)
        {
            throw KmsErrors.AlreadyExists("Another KMIP client has this certificate.");
        }

        var changed = client with { Certificates = [.. client.Certificates, certificate] };
        set.Put(changed);
        return changed;
    }

    private static JsonObject Show(AwsCall call, KmipClient client) =>
        new()
        {
            ["ClientName"] = client.Name,
            ["UserName"] = client.UserName,
            ["UserExists"] = client.HasUser(call),
            ["Scope"] = client.Scope,
            ["KeyId"] = KeyRecord.ArnOf(client.Region, client.Account, client.Key),
            ["Certificates"] = Members.Array(client.Certificates.Select(ShowCertificate).Select(Members.Compact)),
        };

    private static JsonObject ShowCertificate(KmipCertificate certificate) =>
        new()
        {
            ["Fingerprint"] = certificate.Fingerprint,
            ["NotAfter"] = Members.Seconds(certificate.NotAfter),
            ["LastUsedDate"] = certificate.LastUsed is { } used ? Members.Seconds(used) : null,
        };

    // Returns the request's KeyId. If PreferKeyOfScope is set and the scope already uses another key, returns that key.
    private string ChooseKey(AwsCall call, KmipScope scope)
    {
        var requested = call.Input.Text("KeyId");
        var preferred = call.Input.Flag("PreferKeyOfScope") ? records.State.Kmip.KeysOf(scope).FirstOrDefault() : null;
        var prefersOtherKey = preferred is not null && access.Find(call, requested)?.Record.Id != preferred;
        return prefersOtherKey ? preferred! : requested;
    }

    private void RequireScopeUsesKey(KmipScope scope, string key)
    {
        var keys = records.State.Kmip.KeysOf(scope);
        if (keys.Length > 0 && !keys.Contains(key))
        {
            throw KmsErrors.Invalid($"The scope {scope.Name} has the KMS key {keys[0]}. Use that key, or first run `strongroom kmip scope set`.");
        }
    }

    private KmipCertificate ReadCertificate(AwsCall call)
    {
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificate(call.Input.Blob("Certificate")!);
            using var rsa = certificate.GetRSAPublicKey();
            using var ec = certificate.GetECDsaPublicKey();
            if (certificate.NotAfter < time.GetUtcNow())
            {
                throw KmsErrors.Invalid("The certificate has expired.");
            }

            var isStrong = rsa?.KeySize >= 2048 || ec?.KeySize >= 256;
            return isStrong
                ? new KmipCertificate(KmipPeer.FingerprintOf(certificate.RawData), certificate.NotAfter.ToUniversalTime())
                : throw KmsErrors.Invalid("The certificate needs an RSA key of at least 2048 bits, or an EC key of at least 256 bits.");
        }
        catch (Exception unreadable) when (unreadable is CryptographicException or PlatformNotSupportedException)
        {
            throw KmsErrors.Invalid("Certificate is not an X.509 certificate in DER.");
        }
    }

    // Whether the scope may belong to an earlier user with the same name: all its objects are older than this user,
    // and this user has no client in it yet.
    private bool IsOfEarlierUser(KmipClient wanted, DateTimeOffset userCreated) =>
        records.State.Kmip.ObjectsIn(wanted.FullScope).FirstOrDefault() is { } newest
        && newest.Created < userCreated
        && !records.State.Kmip.Clients.Any(other => (other.FullScope, other.UserId) == (wanted.FullScope, wanted.UserId));
}
