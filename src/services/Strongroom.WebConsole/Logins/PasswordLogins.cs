using System.Security.Cryptography;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Endpoint;
using Strongroom.Files;

namespace Strongroom.WebConsole.Logins;

/// <summary>The console passwords and TOTP keys of IAM users. They are encrypted like the access keys, and stored beside them.</summary>
public sealed class PasswordLogins(Layout layout, TimeProvider time)
{
    internal const int MinPasswordLength = 12,
        MaxFailures = 5,
        PauseMinutes = 5;

    // The longest password still fits into the login form, which has a few kilobytes.
    private const int MaxPassword = 512;

    private const int MinUnpredictable = 7;

    // OWASP's number for PBKDF2-HMAC-SHA-512.
    private const int Iterations = 210_000,
        Format = 1;

    private static readonly Login Nobody = new("", new byte[16], Iterations, new byte[32], new byte[20], 0, 0, default);

    private readonly SealedFile<Stored> _file = new(
        new EndpointFiles(layout).Folder,
        "console-logins",
        ConsoleJson.Default.Stored,
        stored => stored.Format,
        Format
    );

    internal sealed record Stored(int Format, Login[] Logins);

    /// <summary>LastStep is the time step of the last accepted code. Failures counts the refused attempts since then.</summary>
    internal sealed record Login(string UserId, byte[] Salt, int Iterations, byte[] Hash, byte[] TotpKey, long LastStep, int Failures, DateTimeOffset Failed);

    public bool Has(string userId) => Find(userId) is not null;

    public void Delete(string userId) => Replace(userId, _ => null);

    /// <param name="totpKey">Null keeps the user's key.</param>
    /// <exception cref="RefusedException">The password is weak or too long, or the code does not belong to the new key.</exception>
    internal void Set(string userId, string password, byte[]? totpKey, string code)
    {
        RequireStrong(password);
        var (step, salt) = (totpKey is null ? (long?)null : Totp.Check(totpKey, code, time.GetUtcNow()), RandomNumberGenerator.GetBytes(16));
        var hash = Hash(password, salt, Iterations);
        Replace(userId, old =>
            step != 0 && (totpKey ?? old?.TotpKey) is { } key
                ? new Login(userId, salt, Iterations, hash, key, step ?? old!.LastStep, 0, default)
                : throw new RefusedException("The code is wrong. Check the key in your app, and your device's clock.")
        );
    }

    /// <summary>Refuses repetitions and sequences, as SP 800-63B 5.1.1.2 asks.</summary>
    internal static void RequireStrong(string password)
    {
        if (password.Length is < MinPasswordLength or > MaxPassword)
        {
            throw new RefusedException($"The password must have {MinPasswordLength} to {MaxPassword} characters.");
        }

        // A character is predictable if it forms a known sequence with the two before it.
        const string Known = "ABCDEFGHIJKLMNOPQRSTUVWXYZ 01234567890 09876543210 QWERTYUIOP ASDFGHJKL ZXCVBNM PASSWORD STRONGROOM";
        var text = password.ToUpperInvariant();
        var predictable = Enumerable
            .Range(2, text.Length - 2)
            .Count(end => $"{Known}\n{text[..end]}".Contains(text[(end - 2)..(end + 1)], StringComparison.Ordinal));
        if (text.Length - predictable < MinUnpredictable)
        {
            throw new RefusedException("This password is easy to guess, because it consists of repetitions or sequences. Choose several unrelated words.");
        }
    }

    /// <summary>
    /// Checks a password and a code. Each code works once. After five failures with one right factor, the user has one attempt in five minutes.
    /// Attempts without a right factor don't count here, because anybody can make them: see <see cref="LoginAttempts"/>. The attempt is
    /// stored before its result is returned, so the limit also applies to parallel attempts and across restarts.
    /// </summary>
    /// <param name="userId">Null for an unknown name. The password is hashed anyway, so that the time does not show which names exist.</param>
    /// <param name="password">As typed.</param>
    /// <param name="code">As typed.</param>
    internal bool Check(string? userId, string password, string code)
    {
        var known = Find(userId) ?? Nobody;
        var hash = Hash(password, known.Salt, known.Iterations);
        var (now, isRight) = (time.GetUtcNow(), false);
        Replace(known.UserId, login =>
        {
            if (login is null || (login.Failures >= MaxFailures && (now - login.Failed).Duration() < TimeSpan.FromMinutes(PauseMinutes)))
            {
                return login;
            }

            var step = Totp.Check(login.TotpKey, code, now);
            var isPassword = CryptographicOperations.FixedTimeEquals(hash, login.Hash);
            isRight = isPassword & step > login.LastStep;
            return isRight ? login with { LastStep = step, Failures = 0 }
                : isPassword | step != 0 ? login with { Failures = login.Failures + 1, Failed = now }
                : login;
        });
        return isRight;
    }

    private static byte[] Hash(string password, byte[] salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(TypedText.Normalize(password), salt, iterations, HashAlgorithmName.SHA512, 32);

    private Login? Find(string? userId) => _file.Current?.Logins.FirstOrDefault(login => login.UserId == userId);

    private void Replace(string userId, Func<Login?, Login?> change) =>
        _file.Change(stored =>
        {
            var logins = stored?.Logins ?? [];
            var others = logins.Where(login => login.UserId != userId);
            return new Stored(Format, change(Array.Find(logins, login => login.UserId == userId)) is { } changed ? [.. others, changed] : [.. others]);
        });
}
