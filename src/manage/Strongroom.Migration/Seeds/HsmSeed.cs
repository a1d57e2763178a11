using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.Migration.Seeds;

/// <summary>The section <c>hsm</c> of a seed file.</summary>
internal sealed record HsmSeed(HsmSeed.User[]? Users = null, HsmSeedKey[]? Keys = null)
{
    private const int MaxEntries = 1000;
    private const string CryptoUser = "crypto-user";
    private static readonly StringComparer NameComparer = StringComparer.OrdinalIgnoreCase;

    internal sealed record User(string Name, string Password, string Role = CryptoUser)
    {
        // The HSM's rules. They are repeated here, so that a wrong file changes nothing.
        public bool IsValid() =>
            Name.Length <= 31
            && Name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_')
            && Encoding.UTF8.GetByteCount(Password) is >= 8 and <= 32
            && !Password.Contains(':', StringComparison.Ordinal);

        public override string ToString() => Name;
    }

    /// <exception cref="FormatException">The message says what is wrong.</exception>
    public void Check()
    {
        if (FindFault(Users ?? [], Keys ?? []) is { } fault)
        {
            throw new FormatException($"hsm: {fault}");
        }
    }

    /// <summary>Creates the missing users and keys. With checkOnly, it only compares those that exist.</summary>
    public async Task ApplyAsync(
        string path,
        Func<Task<HsmClient>> connect,
        ReadOnlyMemory<byte> adminPassword,
        string defaultPin,
        bool checkOnly,
        CancellationToken cancel
    )
    {
        var users = Users ?? [];
        var pin = defaultPin.Split(':', 2);
        var defaultOwner = new User(Name: pin[0], Password: pin[^1]);
        var step = "the login of admin"; // named in the error if the HSM refuses
        var keysByOwner = (Keys ?? []).ToLookup(key => key.Owner ?? defaultOwner.Name, NameComparer);
        var everyone = users.Append(defaultOwner).DistinctBy(user => user.Name, NameComparer).ToArray();
        var cryptoUsers = everyone.Where(user => user.Role == CryptoUser).Select(user => user.Name);
        if (keysByOwner.FirstOrDefault(keys => !cryptoUsers.Contains(keys.Key, NameComparer)) is { } orphans)
        {
            var rule = $"must be {defaultOwner.Name} or a crypto user of the file";
            throw new RefusalException($"{path}: the owner of the key {orphans.First()} {rule}, not {orphans.Key}.");
        }

        try
        {
            User[] missing = [];
            if (users is not [])
            {
                await using var admin = await connect();
                await admin.LoginAsync(UserType.So, "admin", adminPassword, cancel);
                var existingNames = (await admin.ListUsersAsync(cancel)).Select(user => user.Name);
                missing = [.. users.ExceptBy(existingNames, user => user.Name, NameComparer)];
                foreach (var user in checkOnly ? [] : missing)
                {
                    step = $"the user {user}";
                    await admin.CreateUserAsync(user.Name, RoleName.Parse(user.Role), Encoding.UTF8.GetBytes(user.Password), cancel);
                }
            }

            // Log in as each key owner. Also log in as each existing user, to check its password and role.
            var owners = everyone.Where(user => keysByOwner.Contains(user.Name));
            var notCreated = checkOnly ? missing : [];
            var toLogIn = users.Except(missing).Union(owners).Except(notCreated);
            foreach (var user in toLogIn)
            {
                step = $"the login of the existing user {user}";
                await using var client = await connect();
                await client.LoginAsync(user.Role == CryptoUser ? UserType.User : UserType.So, user.Name, Encoding.UTF8.GetBytes(user.Password), cancel);
                await using var session = await client.OpenSessionAsync(readWrite: true, cancel);
                foreach (var key in keysByOwner[user.Name])
                {
                    step = $"the key {key}";
                    await new HsmKeySeeding(session, key, cancel).RunAsync(checkOnly);
                }
            }
        }
        catch (HsmRefusedException refused)
        {
            throw new RefusalException($"{path}: the HSM refused {step}: {refused.Cause}.", "Correct the file, and repeat the command.", refused);
        }
    }

    private static string? FindFault(User[] users, HsmSeedKey[] keys)
    {
        if (users.Length + keys.Length > MaxEntries)
        {
            return $"there are more than {MaxEntries} users and keys";
        }

        if (users.Any(user => user is not { Name.Length: > 0, Password.Length: > 0 }))
        {
            return "each user needs \"name\" and \"password\"";
        }

        if (keys.Any(key => key is not { Label.Length: > 0, Spec: not null }))
        {
            return "each key needs \"label\" and \"spec\"";
        }

        if (users.FirstOrDefault(user => !RoleName.Creatable.Contains(user.Role)) is { } withWrongRole)
        {
            return $"the role of {withWrongRole} must be admin or {CryptoUser}";
        }

        if (users.FirstOrDefault(user => !user.IsValid()) is { } invalidUser)
        {
            return $"the user {invalidUser} needs a name of up to 31 letters, digits and _, and a password of 8 to 32 bytes without a colon";
        }

        foreach (var user in users)
        {
            if (NewSecret.FaultOf(Encoding.UTF8.GetBytes(user.Password)) is { } fault)
            {
                return $"the password of {user} {fault}";
            }
        }

        if (users.GroupBy(user => user.Name, NameComparer).FirstOrDefault(group => group.Count() > 1) is { } sameName)
        {
            return $"two users have the name {sameName.Key}";
        }

        if (keys.GroupBy(key => (key.Owner, key.Label)).FirstOrDefault(group => group.Count() > 1) is { } sameLabel)
        {
            return $"two keys of one owner have the label {sameLabel.Key.Label}";
        }

        return keys.Select(key => key.FindFault()).FirstOrDefault(fault => fault is not null);
    }
}
