using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Kms.Seeds;

namespace Strongroom.Migration.Seeds;

/// <summary>Creates the accounts, roles and KMS keys of a seed file. It calls the KMS as the user admin, or as a temporary user where an account has none.</summary>
internal sealed class KmsSeed(string path, SeedKey[] keys, SeedRole[] roles, EndpointFiles endpoint, Seed.SendKey send)
{
    private const string TemporaryUser = "strongroom-seed";
    private const string Permissions = """{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*"}}""";

    private readonly IdentityStore _identities = endpoint.Identities;

    /// <summary>Checks all entries before it creates the first one.</summary>
    public async Task ApplyAsync(string region)
    {
        var original = _identities.Read().Record;
        SeedKey[] locatedKeys = [.. keys.Select(key => key with { Account = key.Account ?? original.Accounts[0], Region = key.Region ?? region })];
        Check(locatedKeys, original);
        var accounts = locatedKeys.Select(key => key.Account!).Distinct();
        string[] withoutAdmin = [.. accounts.Where(account => FindUsableAdmin(original, account) is null)];
        var needsTemporaryUsers = withoutAdmin is not [];
        var accountsToUndo = WithAccounts(original).Accounts.Except(original.Accounts);

        // An account without an admin gets a temporary user. First remove those that an interrupted run has left.
        IdentityRecord Prepared(IdentityRecord all) => WithoutTemporaryUsers(WithAccounts(all));
        ChangeIf(needsTemporaryUsers, all => withoutAdmin.Aggregate(Prepared(all), WithTemporaryUser));
        try
        {
            await SendAsync(locatedKeys, checkOnly: true);
            accountsToUndo = []; // The check has passed, so the new accounts stay.
            ChangeIf(roles is not [], WithRoles);
            await SendAsync(locatedKeys, checkOnly: false);
        }
        finally
        {
            ChangeIf(needsTemporaryUsers, all => WithoutTemporaryUsers(all) with { Accounts = [.. all.Accounts.Except(accountsToUndo)] });
        }
    }

    // Returns the user admin if it has an enabled access key. Only the first account's admin counts.
    private static User? FindUsableAdmin(IdentityRecord all, string account)
    {
        static bool IsUsableAdmin(User user) => user is { Name: EndpointFiles.Administrator, Keys: [{ IsDisabled: false }, ..] };
        return account == all.Accounts[0] ? Array.Find(all.Users, user => user.Account == account && IsUsableAdmin(user)) : null;
    }

    private static IdentityRecord WithoutTemporaryUsers(IdentityRecord all) =>
        all.Users.Where(user => user.Name == TemporaryUser).Aggregate(all, IdentityChanges.WithoutUser);

    private static IdentityRecord WithTemporaryUser(IdentityRecord all, string account)
    {
        var now = TimeProvider.System.GetUtcNow();
        all = all.WithUser(account, TemporaryUser, now);
        all = all.WithPolicy(all.FindUser(account, TemporaryUser), new UserPolicy("seed", Permissions));
        return all.WithKey(all.FindUser(account, TemporaryUser), UniqueId.NewAccessKey(now));
    }

    // Adds the accounts that the seed's keys and roles name, unless they exist.
    private IdentityRecord WithAccounts(IdentityRecord all) =>
        keys.Select(key => key.Account)
            .Concat(roles.Select(role => role.Account))
            .OfType<string>()
            .Except(all.Accounts)
            .Aggregate(all, (next, account) => next.WithAccount(account));

    private IdentityRecord WithRoles(IdentityRecord all) => SeedRole.AddAll(roles, WithAccounts(all));

    private void ChangeIf(bool isNeeded, Func<IdentityRecord, IdentityRecord> change)
    {
        if (isNeeded)
        {
            _identities.Change(change);
        }
    }

    private void Check(SeedKey[] locatedKeys, IdentityRecord identities)
    {
        try
        {
            var planned = WithRoles(identities);
            foreach (var key in locatedKeys)
            {
                if (key.Principals().FirstOrDefault(name => !planned.HasPrincipal(name)) is { } unknown)
                {
                    throw new FormatException($"key '{key}': its policy names {unknown}, which does not exist. List roles under \"roles\".");
                }
            }

            if (locatedKeys is not [])
            {
                new SeedFile(locatedKeys).Check();
            }
        }
        catch (Exception wrong) when (wrong is IdentityException or FormatException)
        {
            throw new RefusalException($"{path}: {wrong.Message}", remedy: null, wrong);
        }
    }

    private async Task SendAsync(SeedKey[] locatedKeys, bool checkOnly)
    {
        var all = _identities.Read().Record;
        foreach (var key in locatedKeys)
        {
            try
            {
                var caller = FindUsableAdmin(all, key.Account!) ?? all.FindUser(key.Account!, TemporaryUser);
                await send(caller, key.Region!, key.ToRequest(checkOnly));
            }
            catch (Exception refused) when (refused is AwsException or KmsClientException)
            {
                throw new RefusalException(
                    $"{path}: key '{key}': {refused.Message}",
                    checkOnly ? "Nothing was changed." : "Repeat the command to create the remaining keys.",
                    refused
                );
            }
        }
    }
}
