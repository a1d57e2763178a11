namespace Strongroom.Migration.Seeds;

/// <summary>An IAM role of a seed file. Each policy is a JSON text, or an object.</summary>
internal sealed record SeedRole(string Name, string? Account = null, string? Path = null, JsonNode? Trust = null, JsonNode? Policy = null)
{
    private const int SessionSeconds = 3600;

    /// <summary>Creates all roles before it sets their policies, because a role can trust one that is listed later.</summary>
    public static IdentityRecord AddAll(SeedRole[] roles, IdentityRecord all)
    {
        var withoutPolicies = roles.Select(role => role with { Trust = null, Policy = null });
        foreach (var role in withoutPolicies.Concat(roles))
        {
            all = role.AddTo(all);
        }

        return all;
    }

    /// <summary>Adds the role, or gives the existing one the seed's policies.</summary>
    public IdentityRecord AddTo(IdentityRecord all)
    {
        var account = all.ResolveAccount(Account);
        var trust = Trust?.ToString() ?? $$"""{"Statement":[{"Effect":"Allow","Principal":{"AWS":"{{account}}"},"Action":"sts:AssumeRole"}]}""";
        var existing = Array.Find(all.AllRoles(), role => role.Account == account && role.Name == Name);
        all = existing is not null
            ? all.WithTrust(existing, Trust?.ToString(), maxSession: null)
            : all.WithRole(account, Name, trust, SessionSeconds, TimeProvider.System.GetUtcNow(), Path ?? "/");
        var stored = all.FindRole(account, Name);
        return Policy is null ? all : all.WithPolicies(stored, IdentityChanges.AddPolicy(stored.Policies, new("seed", Policy.ToString()), Name));
    }
}
