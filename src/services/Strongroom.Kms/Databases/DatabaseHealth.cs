using Strongroom.Aws.Policies;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Kms.Access;
using Strongroom.Kms.Kmip;

namespace Strongroom.Kms.Databases;

/// <summary>Finds out whether databases would get their keys, through KMIP or Vault's API. A database itself notices a fault only at its next start.</summary>
internal sealed class DatabaseHealth(KmsState state, KeyAccess access, MissingObjects missing)
{
    private const int MaxTriedObjects = 100;

    /// <param name="users">Null if the server has no users. Permissions are then not checked.</param>
    public Trouble? FindTroubleOfClients(UserCalls? users)
    {
        var scopes = state.Kmip.Clients.GroupBy(client => client.FullScope);
        var cause = missing.Cause ?? scopes.SelectMany(scope => FindScopeFaults(scope, users)).FirstOrDefault();
        return cause is null ? null : new Trouble("a KMIP client can't use its objects", cause);
    }

    /// <inheritdoc cref="FindTroubleOfClients"/>
    public Trouble? FindTroubleOfSecrets(UserCalls? users)
    {
        var records = state.Deployment.Records;
        var cause = SecretKeyUse.ListActive(records).Select(use => FindSecretFault(use, users)).OfType<string>().FirstOrDefault();
        cause ??= records.All(VaultSecret.Kind).FirstOrDefault(LacksDataKey)?.DescribeMissingDataKey();
        return cause is null ? null : new Trouble("a program can't read its secret", cause);

        bool LacksDataKey(VaultSecret secret) =>
            secret is { Ciphertext: null, Mount: not VaultSecret.RetiredMount } && VaultSecret.FindAtPath(records, secret.Path) is [{ Ciphertext: null }];
    }

    // Simulates a local Decrypt call, so that policies can be evaluated for the caller.
    private static AwsCall BeginDecrypt(UserCalls users, Caller caller, string region) =>
        users.CreateCall(caller, "Decrypt", [], new CallOrigin("127.0.0.1", IsSecure: true, region));

    // Returns the words that complete "the key is", or null if the key can be used and has the material with this id.
    private string? FindKeyFault(KnownKey? key, string? materialId = null)
    {
        if (key is null)
        {
            return "missing";
        }

        var keyState = state.StateOf(key.Record);
        if (keyState != KeyState.Enabled)
        {
            return keyState.ToString();
        }

        // The ids of imported material differ between clusters, so they are not compared.
        var hasMaterial =
            materialId is null || key.Record.Origin == KeyRecord.Imported || Array.Exists(key.Record.Materials, stored => stored.Id == materialId);
        return hasMaterial ? null : "missing the needed key material";
    }

    // Returns why no program can read the secret. Null if no fault is found.
    private string? FindSecretFault(SecretKeyUse use, UserCalls? users)
    {
        KnownKey[] keys = [.. use.Keys.Select(state.Key).OfType<KnownKey>()];
        var faults = keys is [] ? [FindKeyFault(key: null)] : keys.Select(key => FindKeyFault(key, use.Material));
        if (faults.FirstOrDefault(fault => fault is not null) is { } condition)
        {
            return $"the KMS key {use.KeyId} of {use.Name} is {condition}. Make the key usable again. {use.Advice}";
        }

        // If nobody has read the secret yet, its program may not have a token yet. That is not a fault.
        if (use.Secret.IsUnread)
        {
            return null;
        }

        string[] readers = [.. state.Deployment.Records.All(VaultToken.Kind).Select(token => token.UserId).Distinct()];
        bool MayReadSecret(string reader) => keys.Any(key => MayRead(reader, use.Secret, key, users!));
        if (users is not null && readers is not [] && !readers.Any(MayReadSecret))
        {
            return $"no token may read {use.Name}. Check the tokens' users, their policies, and the policy of the KMS key {use.KeyId}. {use.Advice}";
        }

        return null;
    }

    private bool MayRead(string userId, VaultSecret secret, KnownKey key, UserCalls users)
    {
        var context = EncryptionContext.Of(secret.ToEncryptionContext());
        var outlook = new Outlook(KeyPermissions.KnownKeyFacts | Known.Session | Known.EncryptionContext, "kms:Decrypt");
        if (users.FindCaller(userId) is not { } caller)
        {
            return false;
        }

        var call = BeginDecrypt(users, caller, key.Record.Region);
        return access.Forecast(call, "Decrypt", KeyView.Of(state, key), alias: null, outlook, context) is null;
    }

    private IEnumerable<string> FindScopeFaults(IGrouping<KmipScope, KmipClient> clients, UserCalls? users)
    {
        string[] keysOfObjects = [.. state.Kmip.CountsIn(clients.Key).Keys.Where(kind => !kind.IsDestroyed).Select(kind => kind.Key)];
        foreach (var id in keysOfObjects.Union(clients.Select(client => client.Key)))
        {
            var key = state.Key(new KeyName(clients.Key.Region, id));
            if (FindKeyFault(key) is { } condition)
            {
                yield return $"the KMS key {id} of {clients.First().Name} is {condition}";
            }
            else if (users is not null && keysOfObjects.Contains(id) && !clients.Any(client => MayRead(client, key!, users)))
            {
                yield return $"no client of the scope {clients.Key.Name} may read its objects. Check their users, the users' policies, and the policy of the KMS key {id}";
            }
        }
    }

    // Whether the client can read at least one of the newest objects. Denying single objects may be intentional.
    private bool MayRead(KmipClient client, KnownKey key, UserCalls users)
    {
        var call = BeginDecrypt(users, new Caller(client.Account, client.UserArn, client.UserId), client.Region);
        return client.HasUser(call) && state.Kmip.ObjectsIn(client.FullScope).Where(NeedsKey).Take(MaxTriedObjects).Any(IsReadable);

        bool NeedsKey(KmipObject stored) => stored.Deletion is null && stored.Key == key.Record.Id;

        bool IsReadable(KmipObject stored) =>
            Array.Exists(["kmip:Get", "kmip:Encrypt", "kmip:Decrypt"], action => Allows(action, stored))
            && !access.IsDeniedToKmip(call, "Decrypt", KeyView.Of(state, key), ObjectEncryption.ContextOf(stored.Scope, stored.Id));

        bool Allows(string action, KmipObject stored) => call.Rights.Forecast(action, stored.Arn, Known.Session | Known.Arn) == Decision.Allowed;
    }
}
