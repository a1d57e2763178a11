using System.Collections.Concurrent;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Signatures;

namespace Strongroom.Aws.Identities;

/// <summary>The identities, indexed by access key and by principal. A principal's policies are parsed at its first call.</summary>
public sealed class KnownIdentities
{
    private readonly Dictionary<string, Credential> _keys = [];
    private readonly ConcurrentDictionary<string, Policy[]> _policies = new();

    internal KnownIdentities(IdentityRecord record)
    {
        Record = record;
        foreach (var user in record.Users)
        {
            foreach (var key in user.Keys.Where(key => !key.IsDisabled))
            {
                _keys[key.Id] = new Credential(key.Id, key.Secret, new Caller(user.Account, user.Arn, user.Id) { AccessKeyId = key.Id }, IsSession: false);
            }
        }
    }

    public IdentityRecord Record { get; }

    /// <summary>Whether a user's policies allow an action at some time and from some address. This does not authorise a call.</summary>
    public bool MayAllow(User user, string action, string resource, string region, DateTimeOffset now)
    {
        var rights = new CallerRights(this, new Caller(user.Account, user.Arn, user.Id), new CallOrigin("", IsSecure: true, region), now, action.Split(':')[0]);
        return rights.Forecast(action, resource, Known.Arn | Known.Session) == Decision.Allowed;
    }

    /// <summary>Returns the secret and the owner of an access key, or null if there is no such key.</summary>
    internal Credential? FindKey(string id) => _keys.GetValueOrDefault(id);

    /// <summary>Returns the policies of a user or role. Empty if it does not exist.</summary>
    internal Policy[] PoliciesOf(Caller caller) =>
        _policies.GetOrAdd(caller.PrincipalId, static (id, record) => [.. PoliciesOf(record, id).Select(policy => Policy.Parse(policy.Document))], Record);

    private static IEnumerable<UserPolicy> PoliciesOf(IdentityRecord record, string id) =>
        Array.Find(record.Users, user => user.Id == id) is { } found
            ? found.Policies.Concat(
                record.AllGroups().Where(group => group.Account == found.Account && group.Members.Contains(found.Name)).SelectMany(group => group.Policies)
            )
            : Array.Find(record.AllRoles(), role => role.Id == id)?.Policies ?? [];
}
