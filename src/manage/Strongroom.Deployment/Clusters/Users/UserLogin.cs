using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Users;

/// <summary>Logs in to a cluster of this deployment. Users with a second factor are supported.</summary>
public static class UserLogin
{
    /// <param name="passwords">The encodings in which the typed password may have been stored.</param>
    /// <param name="sign">Signs a challenge. Called if the user has a second factor.</param>
    public static async Task<HsmClient> LoginAsync(
        ClusterControl clusters,
        DeployedCluster cluster,
        Role role,
        string name,
        byte[][] passwords,
        Func<ReadOnlyMemory<byte>, Task<ReadOnlyMemory<byte>>> sign,
        CancellationToken cancel
    ) => await LoginAsync(await clusters.ConnectAsync(cluster, cancel), role, name, passwords, sign, cancel);

    /// <summary>Logs a client in, and returns it. After a refusal, the client is disposed.</summary>
    public static async Task<HsmClient> LoginAsync(
        HsmClient client,
        Role role,
        string name,
        byte[][] passwords,
        Func<ReadOnlyMemory<byte>, Task<ReadOnlyMemory<byte>>> sign,
        CancellationToken cancel
    )
    {
        var userType = role == Role.CryptoUser ? UserType.User : UserType.So;
        try
        {
            var hasSecondFactor = (await client.ListUsersAsync(cancel)).Any(user =>
                user.MultiFactor && user.Role == (ulong)role && string.Equals(user.Name, name, StringComparison.OrdinalIgnoreCase)
            );
            Func<byte[], Task> login = hasSecondFactor ? LoginWithSignatureAsync : LoginWithPasswordAsync;
            await SendPasswordAsync(passwords, login);
            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }

        Task LoginWithPasswordAsync(byte[] password) => client.LoginAsync(userType, name, password, cancel);

        async Task LoginWithSignatureAsync(byte[] password)
        {
            var challenge = await client.BeginMfaLoginAsync(userType, name, cancel);
            await client.LoginWithMfaAsync(userType, name, password, challenge, await sign(challenge), cancel);
        }
    }

    /// <summary>Throws if the user is an auditor. Auditors log in like admins, so the login does not tell.</summary>
    /// <remarks>The HSM refuses an auditor's changes too, but a command may change files before it calls the HSM.</remarks>
    public static async Task RequireAdminAsync(HsmClient client, string name, CancellationToken cancel)
    {
        var auditors = (await client.ListUsersAsync(cancel)).Where(user => user.Role == (ulong)Role.Auditor);
        if (auditors.Any(user => user.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            throw new RefusalException($"{name} is an auditor, and this needs an admin.");
        }
    }

    // The HSM tries the Unicode forms of the password that it gets, as one attempt. So send the form from which it derives most of
    // the others. Only the undecoded bytes of a file in UTF-16 need a second attempt.
    private static async Task SendPasswordAsync(byte[][] forms, Func<byte[], Task> login)
    {
        var asTyped = forms.MaxBy(sent => forms.Count(other => HsmDerives(sent, other)))!;
        try
        {
            await login(asTyped);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect && !HsmDerives(asTyped, forms[^1]))
        {
            await login(forms[^1]);
        }
    }

    private static bool HsmDerives(byte[] sent, byte[] other)
    {
        if (sent == other)
        {
            return true;
        }

        var derived = TypedText.FormsOf(sent);
        var contains = Array.Exists(derived, form => form.SequenceEqual(other));
        TypedText.ClearForms(derived, except: null);
        return contains;
    }
}
