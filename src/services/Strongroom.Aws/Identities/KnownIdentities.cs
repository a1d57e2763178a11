using System.Collections.Concurrent;
using Strongroom.Aws.Policies;
using Strongroom.Aws.SigV4;

namespace Strongroom.Aws.Identities;

/// <summary>The identities, indexed by access key and by principal. A principal's policies are parsed at its first call.</summary>
public sealed class KnownIdentities
{
    private readonly Dictionary<string, Credential> _keys = [];
    private readonly Dictionary<string, Dictionary<string, string>?> _tags;
    private readonly ConcurrentDictionary<string, Policy[]> _policies = new();

    internal KnownIdentities(IdentityRecord record)
    {
        Record = record;
        var userTags = record.Users.Select(user => (user.Id, user.Tags));
        var roleTags = record.AllRoles().Select(role => (role.Id, role.Tags));
        _tags = userTags.Concat(roleTags).Where(holder => holder.Tags is not null).ToDictionary();
        foreach (var user in record.Users)
        {
            foreach (var key in user.Keys.Where(key => !key.IsDisabled))
            {
                _keys[key.Id] = new Credential(key.Id, key.Secret, user.ToCaller() with { AccessKeyId = key.Id }, IsSession: false);
            }
        }
    }

    public IdentityRecord Record { get; }

    /// <summary>Whether a user's policies allow an action at some time and from some address. This does not authorise a call.</summary>
    public bool MayAllow(User user, string action, string resource, string region, DateTimeOffset now)
    {
        var rights = new CallerRights(this, user.ToCaller(), new CallOrigin(Address: "", IsSecure: true, region), now, action.Split(':')[0]);
        return rights.Forecast(action, resource, Known.Arn | Known.Session) == Decision.Allowed;
    }

    /// <summary>Returns the secret and the owner of an access key, or null if there is no such key.</summary>
    internal Credential? FindKey(string id) => _keys.GetValueOrDefault(id);

    /// <summary>Returns the policies of a user or role. Empty if it does not exist.</summary>
    internal Policy[] PoliciesOf(Caller caller) => PoliciesOf(caller.PrincipalId);

    /// <summary>Returns the caller's session policies, or null if it has none.</summary>
    internal Policy[]? SessionPoliciesOf(Caller caller)
    {
        if (caller.Scope is null or { Policy: null, PolicyIds: null })
        {
            return null;
        }

        var managed = Array.ConvertAll(caller.Scope.PolicyIds ?? [], PoliciesOf);

        // A deleted policy may have had a Deny. To be safe, return an empty list, which allows nothing.
        var isAnyDeleted = managed.Any(policies => policies is []);
        return isAnyDeleted ? [] : [.. caller.Scope.ParsedPolicy, .. managed.SelectMany(policies => policies)];
    }

    internal Dictionary<string, string>? TagsOf(Caller caller) => _tags.GetValueOrDefault(caller.PrincipalId);

    private Policy[] PoliciesOf(string id) => _policies.GetOrAdd(id, static (id, record) => [.. DocumentsOf(record, id).Select(Policy.Parse)], Record);

    // The id is that of a user (whose groups count too), of a role, or of a managed policy.
    private static IEnumerable<string> DocumentsOf(IdentityRecord record, string id)
    {
        IPolicyHolder[] holders = Array.Find(record.Users, user => user.Id == id) is { } owner
            ? [owner, .. record.GroupsOf(owner)]
            : [.. record.AllRoles().Where(role => role.Id == id)];
        var managed = record.AllManagedPolicies().Where(policy => policy.Id == id).Select(policy => policy.Document);
        return holders.SelectMany(record.PoliciesOf).Select(policy => policy.Document).Concat(managed);
    }
}
