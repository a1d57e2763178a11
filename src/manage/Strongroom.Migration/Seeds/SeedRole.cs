namespace Strongroom.Migration.Seeds;

/// <summary>An IAM role of a seed file. Each policy is a JSON text, or an object.</summary>
internal sealed record SeedRole(string Name, string? Account = null, string? Path = null, JsonNode? Trust = null, JsonNode? Policy = null)
{
    private const int SessionSeconds = 3600;

    /// <summary>Adds the role, unless it exists.</summary>
    public IdentityRecord AddTo(IdentityRecord all)
    {
        var account = all.Account(Account);
        if (all.AllRoles().Any(role => role.Account == account && role.Name == Name))
        {
            return all;
        }

        var trust = Trust?.ToString() ?? $$"""{"Statement":[{"Effect":"Allow","Principal":{"AWS":"{{account}}"},"Action":"sts:AssumeRole"}]}""";
        all = all.WithRole(account, Name, trust, SessionSeconds, TimeProvider.System.GetUtcNow(), Path ?? "/");
        return Policy is null ? all : all.WithPolicies(all.FindRole(account, Name), IdentityChanges.Add([], new("seed", Policy.ToString()), Name));
    }
}
