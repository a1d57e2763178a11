using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>Every change of accounts, users, roles and groups, with the names of AWS IAM. Commands, the console and the IAM API use this table.</summary>
public static class IdentityOperations
{
    private const int DefaultSession = 3600;

    private static readonly Dictionary<string, Func<IdentityCall, IdentityRecord>> Table = new()
    {
        ["CreateAccount"] = CreateAccount,
        ["CreateUser"] = call => call.Then(call.All.WithUser(call.Account, call["UserName"], call.Now, call.Path), next => next.Tag(next.User)),
        ["DeleteUser"] = call => call.All.WithoutUser(call.RequireDeletable(call.User)),
        ["CreateAccessKey"] = CreateAccessKey,
        ["UpdateAccessKey"] = call => call.All.WithKeyDisabled(call.KeyId, call["Status"] != "Active"),
        ["DeleteAccessKey"] = call => call.All.WithoutKey(call.KeyId),
        ["PutUserPolicy"] = call => call.All.WithPolicies(call.User, call.PutPolicy(call.User.Policies, call.User.Name)),
        ["DeleteUserPolicy"] = call => call.All.WithPolicies(call.User, call.DeletePolicy(call.User.Policies)),
        ["CreateGroup"] = call =>
            call.Then(call.All.WithGroup(call.Account, call["GroupName"]), next =>
                next.With(next.Group with { Path = IdentityChanges.CheckPath(call.Path), Created = call.Now })
            ),
        ["DeleteGroup"] = call => call.All.WithoutGroup(call.RequireDeletable(call.Group)),
        ["AddUserToGroup"] = call => call.With(call.Group with { Members = [.. call.Group.Members.Union([call.User.Name])] }),
        ["RemoveUserFromGroup"] = call => call.With(call.Group with { Members = [.. call.Group.Members.Except([call.User.Name])] }),
        ["PutGroupPolicy"] = call => call.With(call.Group with { Policies = call.PutPolicy(call.Group.Policies, call.Group.Name) }),
        ["DeleteGroupPolicy"] = call => call.With(call.Group with { Policies = call.DeletePolicy(call.Group.Policies) }),
        ["CreateRole"] = CreateRole,
        ["UpdateRole"] = UpdateRole,
        ["UpdateRoleDescription"] = UpdateRole,
        ["UpdateAssumeRolePolicy"] = call => DescribeRole(call with { All = call.All.WithTrust(call.Role, call.Optional("PolicyDocument"), call.MaxSession) }),
        ["DeleteRole"] = call => call.All.WithoutRole(call.RequireDeletable(call.Role)),
        ["PutRolePolicy"] = call => call.All.WithPolicies(call.Role, call.PutPolicy(call.Role.Policies, call.Role.Name)),
        ["DeleteRolePolicy"] = call => call.All.WithPolicies(call.Role, call.DeletePolicy(call.Role.Policies)),
        ["CreatePolicy"] = CreatePolicy,
        ["DeletePolicy"] = call => call.All.WithoutManagedPolicy(call.Policy),
        ["CreatePolicyVersion"] = call => call.With(call.Policy.WithVersion(call["PolicyDocument"], call.Optional("SetAsDefault") == "true", call.Now)),
        ["SetDefaultPolicyVersion"] = call => call.With(call.Policy with { DefaultVersion = call.Policy.FindVersion(call["VersionId"]).Id }),
        ["DeletePolicyVersion"] = call => call.With(call.Policy.WithoutVersion(call["VersionId"])),
        ["AttachUserPolicy"] = call => call.All.Attach(call.User, call.Policy),
        ["DetachUserPolicy"] = call => call.All.Detach(call.User, call.Policy),
        ["AttachGroupPolicy"] = call => call.All.Attach(call.Group, call.Policy),
        ["DetachGroupPolicy"] = call => call.All.Detach(call.Group, call.Policy),
        ["AttachRolePolicy"] = call => call.All.Attach(call.Role, call.Policy),
        ["DetachRolePolicy"] = call => call.All.Detach(call.Role, call.Policy),
        ["TagUser"] = call => call.Tag(call.User),
        ["UntagUser"] = call => call.Untag(call.User),
        ["TagRole"] = call => call.Tag(call.Role),
        ["UntagRole"] = call => call.Untag(call.Role),
        ["TagPolicy"] = call => call.Tag(call.Policy),
        ["UntagPolicy"] = call => call.Untag(call.Policy),
        ["TagOpenIDConnectProvider"] = call => call.Tag(call.Provider),
        ["UntagOpenIDConnectProvider"] = call => call.Untag(call.Provider),
        ["CreateOpenIDConnectProvider"] = call => PutProvider(call, existing: null),
        ["PutOpenIDConnectProvider"] = call => PutProvider(call, call.All.ProviderOf(call.Account, call["Url"])),
        ["DeleteOpenIDConnectProvider"] = call => call.All.WithoutProvider(call.Provider),
        ["AddClientIDToOpenIDConnectProvider"] = call =>
            call.All.WithProvider(call.Provider with { Audiences = [.. call.Provider.Audiences.Union([call["ClientID"]])] }),
        ["RemoveClientIDFromOpenIDConnectProvider"] = call =>
            call.All.WithProvider(call.Provider with { Audiences = [.. call.Provider.Audiences.Except([call["ClientID"]])] }),
        ["UpdateOpenIDConnectProviderThumbprint"] = call => call.All.WithProvider(call.Provider with { Thumbprints = call.Texts("ThumbprintList") }),
        ["EnableIamApi"] = call => call.All with { ServesApi = true },
        ["DisableIamApi"] = call => call.All with { ServesApi = false },
    };

    /// <summary>Commits an operation of the operator, and returns its output. Such an operation may remove the <see cref="LastAdministrator"/>.</summary>
    /// <exception cref="IdentityException">The operation is refused, or was not committed.</exception>
    public static Dictionary<string, string> Run(this IdentityStore identities, IdentityOperation operation, DateTimeOffset now) =>
        Commit(identities, operation, now, check: (_, changed) => changed).Output;

    /// <summary>Commits an operation of the console or the IAM API, whose permission is checked. Returns the identities as it has left them.</summary>
    /// <exception cref="IdentityException">The operation is refused, or was not committed.</exception>
    internal static IdentityCall RunForCaller(this IdentityStore identities, IdentityOperation operation, DateTimeOffset now) =>
        Commit(identities, operation, now, check: (before, after) => LastAdministrator.Keep(before, after, operation.Account!, now));

    private static IdentityCall Commit(IdentityStore identities, IdentityOperation operation, DateTimeOffset now, Func<RecordSet, RecordSet, RecordSet> check)
    {
        var run = Table.GetValueOrDefault(operation.Name)
            ?? throw new IdentityException($"The servers don't know {operation.Name}. Restart them: strongroom up");
        Dictionary<string, string> output = [];
        IdentityRecord? changed = null;
        identities.Change(all => changed = run(new(all, operation, now, output)), check);
        return new(changed!, operation, now, output);
    }

    private static IdentityRecord CreateRole(IdentityCall call)
    {
        var created = call.All.WithRole(call.Account, call["RoleName"], call["PolicyDocument"], call.MaxSession ?? DefaultSession, call.Now, call.Path);
        var tagged = call.Then(created, next => next.Tag(next.Role));
        return call.Then(call.Then(tagged, UpdateRole), DescribeRole);
    }

    private static IdentityRecord UpdateRole(IdentityCall call)
    {
        var role = call.Optional("Description") is { } text ? call.Role with { Description = text.Length > 0 ? text : null } : call.Role;
        return call.With(role).WithTrust(role, trust: null, call.MaxSession);
    }

    private static IdentityRecord CreatePolicy(IdentityCall call)
    {
        var policy = call.All.NewManagedPolicy(call.Account, call["PolicyName"], call.Now).WithVersion(call["PolicyDocument"], isDefault: true, call.Now);
        return call.Tag(policy with { Path = IdentityChanges.CheckPath(call.Path), Description = call.Optional("Description") });
    }

    private static IdentityRecord PutProvider(IdentityCall call, OidcProvider? existing)
    {
        var provider = (existing ?? call.All.NewProvider(call.Account, call["Url"], call.Now)) with
        {
            Audiences = call.Texts("ClientIDList"),
            Thumbprints = call.Texts("ThumbprintList"),
            Keys = call.Optional("Keys") is { } keys ? IssuerFiles.CheckKeys(keys) : null,
            Authorities = call.Optional("Authorities") is { } pem ? IssuerFiles.CheckAuthorities(pem) : null,
        };

        // A forgotten option must not make the servers trust all CAs of their machines.
        if (existing is not null && provider is { Keys: null, Authorities: null, Thumbprints: [] } && call.Optional("TrustsSystem") is null)
        {
            provider = existing with { Audiences = provider.Audiences };
        }

        // Thumbprints have no effect beside stored keys. They stay, because Terraform would put them back.
        if (existing is not null && provider is { Keys: not null, Thumbprints: [] })
        {
            provider = provider with { Thumbprints = existing.Thumbprints };
        }

        provider = provider with { ChecksAzp = true };
        call.Output["Arn"] = provider.Arn;
        return call.Then(call.All.WithProvider(provider), next => next.Tag(provider));
    }

    private static IdentityRecord CreateAccount(IdentityCall call)
    {
        var number = call.Optional("AccountId");
        var changed = number is null ? call.All.WithAccount(out number) : call.All.WithAccount(number);
        call.Output["AccountId"] = number;
        return changed;
    }

    private static IdentityRecord CreateAccessKey(IdentityCall call)
    {
        var key = UniqueId.NewAccessKey(call.Now);
        call.Output["AccessKeyId"] = key.Id;
        call.Output["SecretAccessKey"] = key.Secret;
        return call.All.WithKey(call.User, key);
    }

    // UnknownPrincipals has one line for each provider of the trust policy that is not registered.
    private static IdentityRecord DescribeRole(IdentityCall call)
    {
        call.Output["Arn"] = call.Role.Arn;
        call.Output["UnknownPrincipals"] = string.Join('\n', call.All.FindUnknownProviders(call.Role.ReadTrust()));
        return call.All;
    }
}
