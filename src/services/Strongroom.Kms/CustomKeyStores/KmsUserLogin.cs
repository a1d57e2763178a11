using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>Logs the KMS in to a customer's cluster, and gives kmsuser a new password that only the KMS knows.</summary>
internal static class KmsUserLogin
{
    private const string Application = "strongroom-kms";
    private const int PasswordLength = 32;

    // HSMs answer within milliseconds. If none answers, clients must get the error before they give up. AWS's clients give up after a minute.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    /// <summary>Returns a login that lasts as long as the store is connected.</summary>
    public static StandingLogin CreateStandingLogin(HsmClientOptions hsms, string password) =>
        new(CreateClient(hsms), ClusterKeyStore.User, Encoding.UTF8.GetBytes(password)) { UsesOwnKeysOnly = true };

    /// <summary>Gives kmsuser a new password, or completes an interrupted change. Returns the new settings.</summary>
    /// <param name="storeSettings">Durably stores the new password before kmsuser gets it.</param>
    /// <exception cref="KeyStoreFailure">The store can't be connected.</exception>
    public static async Task<ClusterStoreSettings> TakeOverAsync(
        ICustomerClusters clusters,
        ClusterStoreSettings settings,
        Func<ClusterStoreSettings, Task> storeSettings,
        CancellationToken cancel
    )
    {
        var cluster = await clusters.FindAsync(settings.Id, cancel) ?? throw new KeyStoreFailure("CLUSTER_NOT_FOUND", $"there is no cluster {settings.Id}");
        if (cluster is not { IsActive: true, Zones.Length: > 0, Hsms: { } hsms })
        {
            throw new KeyStoreFailure("INSUFFICIENT_CLOUDHSM_HSMS", $"no HSM of {settings.Id} serves");
        }

        try
        {
            await using var client = CreateClient(hsms);
            var nextPassword = settings.NextPassword; // Set by an interrupted change, which may have reached the HSMs.
            if (nextPassword is null || !await TryLogInAsync(client, nextPassword, cancel))
            {
                // The HSMs don't have a new password yet.
                if (!await TryLogInAsync(client, settings.Password, cancel))
                {
                    throw await ExplainRefusedLoginAsync(client, settings.Id, cancel);
                }

                if (nextPassword is null)
                {
                    nextPassword = RandomNumberGenerator.GetString("abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789", PasswordLength);
                    await storeSettings(settings with { NextPassword = nextPassword });
                }

                await client.ChangePasswordAsync(ClusterKeyStore.User, Role.CryptoUser, Encoding.UTF8.GetBytes(nextPassword), cancel);
            }

            return settings with
            {
                Lineage = cluster.Lineage,
                Password = nextPassword,
                NextPassword = null,
                IsRefused = null,
            };
        }
        catch (HsmNotTrustedException untrusted)
        {
            throw new KeyStoreFailure("CLUSTER_NOT_FOUND", untrusted.Message);
        }
        catch (HsmUnreachableException unreachable)
        {
            throw new KeyStoreFailure("NETWORK_ERRORS", unreachable.IsCertificateRefused ? CertificateRefused(unreachable) : unreachable.Message);
        }
    }

    public static string CertificateRefused(HsmUnreachableException refusal) =>
        $"{refusal.Message}. Name such a certificate in kms.json as cluster_client_certificate, and its key as cluster_client_key.";

    internal static HsmClientOptions AdaptOptions(HsmClientOptions hsms) =>
        hsms with
        {
            Application = Application,
            StopsWhenCertificateIsRefused = true,
            ReachWithin = LimitToMaxWait(hsms.ReachWithin),
            AnswerWithin = LimitToMaxWait(hsms.AnswerWithin),
        };

    private static HsmClient CreateClient(HsmClientOptions hsms) => new(AdaptOptions(hsms));

    private static TimeSpan LimitToMaxWait(TimeSpan time) => time < MaxWait ? time : MaxWait;

    private static async Task<bool> TryLogInAsync(HsmClient client, string password, CancellationToken cancel)
    {
        try
        {
            await client.LoginAsync(UserType.User, ClusterKeyStore.User, Encoding.UTF8.GetBytes(password), cancel);
            return true;
        }
        catch (HsmRefusedException)
        {
            return false;
        }
    }

    private static async Task<KeyStoreFailure> ExplainRefusedLoginAsync(HsmClient client, string cluster, CancellationToken cancel)
    {
        var users = await client.ListUsersAsync(cancel);
        // WireUser is a struct, so a missing user has the name null.
        return Array.Find([.. users], user => user.Name == ClusterKeyStore.User && user.Role == (ulong)Role.CryptoUser) switch
        {
            { Name: null } => new KeyStoreFailure("USER_NOT_FOUND", $"{cluster} has no crypto user {ClusterKeyStore.User}"),
            { Locked: true } => new KeyStoreFailure("USER_LOCKED_OUT", $"{ClusterKeyStore.User} of {cluster} is locked after five wrong passwords"),
            { MultiFactor: true } => new KeyStoreFailure(
                "INVALID_CREDENTIALS",
                $"{ClusterKeyStore.User} of {cluster} has a second factor, and the KMS can log in only with a password"
            ),
            _ => new KeyStoreFailure("INVALID_CREDENTIALS", $"{ClusterKeyStore.User} of {cluster} has another password"),
        };
    }
}
