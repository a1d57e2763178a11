using Strongroom.Aws.Policies;
using Strongroom.Aws.Serving;
using Strongroom.Kms.Access;

namespace Strongroom.Kms.Kmip;

/// <summary>Finds out whether databases would get their keys. A database itself notices a fault only at its next start.</summary>
internal sealed class KmipHealth(KmsState state, KeyAccess access, MissingObjects missing)
{
    private const int MaxTriedObjects = 100;

    /// <param name="users">Null if the server has no users. Permissions are then not checked.</param>
    public Trouble? FindTrouble(UserCalls? users) =>
        (missing.Cause ?? state.Kmip.Clients.GroupBy(client => client.Place).SelectMany(scope => CausesIn(scope, users)).FirstOrDefault()) is { } cause
            ? new Trouble("a KMIP client can't use its objects", cause)
            : null;

    private IEnumerable<string> CausesIn(IGrouping<KmipScope, KmipClient> clients, UserCalls? users)
    {
        string[] ofObjects = [.. state.Kmip.CountsIn(clients.Key).Keys.Where(kind => !kind.IsDestroyed).Select(kind => kind.Key)];
        foreach (var id in ofObjects.Union(clients.Select(client => client.Key)))
        {
            var key = state.Key(new KeyName(clients.Key.Region, id));
            var condition = key is null ? "missing" : KeyStates.Of(key.Record, state.IsAvailable(key.Record)).ToString();
            if (condition != nameof(KeyState.Enabled))
            {
                yield return $"the KMS key {id} of {clients.First().Name} is {condition}";
            }
            else if (users is not null && ofObjects.Contains(id) && !clients.Any(client => MayRead(client, key!, users)))
            {
                yield return $"no client of the scope {clients.Key.Name} may read its objects. Check their users, the users' policies, and the policy of the KMS key {id}";
            }
        }
    }

    // False only if the client can read none of the newest objects. One client or one object without this permission can be intended.
    private bool MayRead(KmipClient client, KnownKey key, UserCalls users)
    {
        var call = users.Begin(
            new Caller(client.Account, client.UserArn, client.UserId),
            "Decrypt",
            [],
            new CallOrigin("127.0.0.1", IsSecure: true, client.Region)
        );
        return client.HasUser(call)
            && Array.Exists(["kmip:Get", "kmip:Encrypt", "kmip:Decrypt"], action => call.Rights.Forecast(action, "*", Known.Session) == Decision.Allowed)
            && state
                .Kmip.In(client.Place)
                .Where(one => one.Deletion is null && one.Key == key.Record.Id)
                .Take(MaxTriedObjects)
                .Any(one => !access.IsDeniedToKmip(call, "Decrypt", KeyView.Of(state, key), ObjectEncryption.ContextOf(one.Scope, one.Id)));
    }
}
