using System.Collections.Frozen;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Signatures;

namespace Strongroom.Aws.Identities;

/// <summary>The identities, indexed by access key and by user for the server's look-ups. The policies are already parsed.</summary>
public sealed class KnownIdentities
{
    private readonly FrozenDictionary<string, Credential> _keys;
    private readonly FrozenDictionary<string, Policy[]> _policies;

    internal KnownIdentities(IdentityRecord record, byte[] mark)
    {
        (Record, Mark) = (record, mark);
        _keys = record
            .Users.Select(user => (user.Keys, Caller: new Caller(user.Account, user.Arn, user.Id)))
            .SelectMany(user =>
                user.Keys.Where(key => !key.IsDisabled)
                    .Select(key => (key.Id, Credential: new Credential(key.Id, key.Secret, user.Caller with { AccessKeyId = key.Id }, IsSession: false)))
            )
            .ToFrozenDictionary(key => key.Id, key => key.Credential);
        _policies = record
            .Users.Select(user => (user.Id, Policies: user.Policies.Concat(GroupsOf(record, user).SelectMany(group => group.Policies))))
            .Concat(record.AllRoles().Select(role => (role.Id, Policies: role.Policies.AsEnumerable())))
            .ToFrozenDictionary(owner => owner.Id, owner => owner.Policies.Select(policy => Policy.Parse(policy.Document)).ToArray());
    }

    public IdentityRecord Record { get; }

    /// <summary>The first bytes of the file. They differ in a newer file.</summary>
    internal byte[] Mark { get; }

    /// <summary>Whether a user's policies allow an action at some time and from some address. This does not authorise a call.</summary>
    public bool MayAllow(User user, string action, string resource, string region, DateTimeOffset now)
    {
        var rights = new CallerRights(this, new Caller(user.Account, user.Arn, user.Id), new CallOrigin("", IsSecure: true, region), now, action.Split(':')[0]);
        return rights.Forecast(action, resource, Known.Arn | Known.Session) == Decision.Allowed;
    }

    /// <summary>Returns the secret and the owner of an access key, or null if there is no such key.</summary>
    internal Credential? FindKey(string id) => _keys.GetValueOrDefault(id);

    /// <summary>Returns the policies of a user or role. Empty if it does not exist.</summary>
    internal Policy[] PoliciesOf(Caller caller) => _policies.GetValueOrDefault(caller.PrincipalId, []);

    private static IEnumerable<Group> GroupsOf(IdentityRecord record, User user) =>
        record.AllGroups().Where(group => group.Account == user.Account && group.Members.Contains(user.Name));
}
