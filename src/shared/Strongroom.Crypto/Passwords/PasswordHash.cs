using System.Security.Cryptography;

namespace Strongroom.Crypto;

/// <summary>
/// Hashes passwords, and derives keys from passphrases: with scrypt (RFC 7914) of libcrypto, in FIPS mode with PBKDF2-HMAC-SHA-512. At most
/// two are computed at the same time and the others wait, so that many logins can't use up all memory or processors.
/// </summary>
public static class PasswordHash
{
    /// <summary>Length of a record in bytes: parameters and a 32-byte hash.</summary>
    public const int RecordSize = PasswordParameters.Size + HashSize;

    /// <summary>Maximum number of hashes that are computed at the same time.</summary>
    public const int AtATime = 2;

    private const int HashSize = 32;

    private static readonly SemaphoreSlim Slots = new(AtATime);

    /// <summary>Hashes a new password with a new salt, and returns the record to store.</summary>
    /// <param name="password">UTF-8. The caller must clear it.</param>
    public static ValueTask<byte[]> CreateAsync(ReadOnlyMemory<byte> password, bool fips, CancellationToken cancel = default) =>
        CreateAsync(password, PasswordCost.Login, fips, cancel);

    /// <summary>Hashes a new password with a given cost, and returns the record to store.</summary>
    /// <param name="password">UTF-8. The caller must clear it.</param>
    public static async ValueTask<byte[]> CreateAsync(ReadOnlyMemory<byte> password, PasswordCost cost, bool fips, CancellationToken cancel = default)
    {
        var parameters = PasswordParameters.Draw(cost, fips);
        using var hash = await DeriveKeyAsync(password, parameters, HashSize, cancel).ConfigureAwait(false);
        return [.. parameters.Encoded, .. hash.Span];
    }

    /// <summary>Checks a password against a record from <c>CreateAsync</c>, in a constant-time comparison.</summary>
    /// <param name="password">UTF-8. The caller must clear it.</param>
    /// <exception cref="CryptoException">The record is malformed.</exception>
    public static async ValueTask<bool> VerifyAsync(ReadOnlyMemory<byte> password, ReadOnlyMemory<byte> record, CancellationToken cancel = default)
    {
        if (record.Length != RecordSize)
        {
            throw new CryptoException("A password record has the wrong length.");
        }

        var parameters = PasswordParameters.Parse(record.Span[..PasswordParameters.Size]);
        using var hash = await DeriveKeyAsync(password, parameters, HashSize, cancel).ConfigureAwait(false);
        return CryptographicOperations.FixedTimeEquals(hash.Span, record.Span[PasswordParameters.Size..]);
    }

    /// <summary>Derives a key from a passphrase.</summary>
    /// <param name="password">UTF-8. The caller must clear it.</param>
    /// <param name="parameters">Generated once for each passphrase, and stored beside the data that the key encrypts.</param>
    /// <param name="length">Length of the key, in bytes.</param>
    public static async ValueTask<SecretBuffer> DeriveKeyAsync(
        ReadOnlyMemory<byte> password,
        PasswordParameters parameters,
        int length,
        CancellationToken cancel = default
    )
    {
        await Slots.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            // On the pool's threads, two hashes would delay all other requests on a machine with two cores.
            const TaskCreationOptions OwnThread = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;
            return await Task
                .Factory.StartNew(() => PasswordDerivation.Derive(password.Span, parameters, length), CancellationToken.None, OwnThread, TaskScheduler.Default)
                .ConfigureAwait(false);
        }
        finally
        {
            Slots.Release();
        }
    }
}
