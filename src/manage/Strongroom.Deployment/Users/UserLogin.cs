using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Users;

/// <summary>Logs in to a cluster of this deployment. Users with a second factor are supported.</summary>
public static class UserLogin
{
    /// <param name="passwords">The passwords to try, one after the other. If the last one is refused, its error is thrown.</param>
    /// <param name="sign">Signs a challenge. Called if the user has a second factor.</param>
    public static async Task<HsmClient> LoginAsync(
        ClusterControl clusters,
        DeployedCluster cluster,
        Role role,
        string name,
        byte[][] passwords,
        Func<ReadOnlyMemory<byte>, Task<ReadOnlyMemory<byte>>> sign,
        CancellationToken cancel
    )
    {
        var client = await clusters.ConnectAsync(cluster, cancel);
        var type = role == Role.Admin ? UserType.So : UserType.User;
        try
        {
            var hasSecondFactor = (await client.ListUsersAsync(cancel)).Any(user =>
                user.MultiFactor && user.Role == (ulong)role && string.Equals(user.Name, name, StringComparison.OrdinalIgnoreCase)
            );
            for (var i = 0; ; i++)
            {
                try
                {
                    if (hasSecondFactor)
                    {
                        var challenge = await client.BeginMfaLoginAsync(type, name, cancel);
                        await client.LoginWithMfaAsync(type, name, passwords[i], challenge, await sign(challenge), cancel);
                    }
                    else
                    {
                        await client.LoginAsync(type, name, passwords[i], cancel);
                    }

                    return client;
                }
                catch (HsmRefusedException e) when (e.Rv == Ckr.PinIncorrect && i + 1 < passwords.Length) { }
            }
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }
}
