using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Files;

namespace Strongroom.WebConsole.Logins;

/// <summary>The console passwords and TOTP keys of IAM users. They are records of the deployment, so codes and failures count at all machines.</summary>
public sealed class PasswordLogins(Layout layout, TimeProvider time)
{
    internal const int MinPasswordLength = 12;
    internal const int MaxFailures = 5;
    internal const int PauseMinutes = 5;

    // The longest password still fits into the login form, which has a few kilobytes.
    private const int MaxPasswordLength = 512;

    private const int MinUnpredictable = 7;

    // OWASP's number for PBKDF2-HMAC-SHA-512.
    private const int Iterations = 210_000;

    // Longer than a commit usually takes.
    private static readonly TimeSpan MinRefusalDuration = TimeSpan.FromMilliseconds(250);

    private static readonly Login UnknownUserLogin = new(UserId: "", new byte[16], Iterations, new byte[32], new byte[20], 0, 0, default);

    private static readonly RecordKind<Login> Logins = new(ConsoleAccess.RecordFolder, ConsoleJson.Default.Login, login => $"{login.UserId}/{login.Machine}");

    private readonly DeploymentRecords _records = new EndpointFiles(layout).Records;

    /// <summary>LastStep is the time step of the last accepted code. Failures counts the refused attempts since then.</summary>
    internal sealed record Login(string UserId, byte[] Salt, int Iterations, byte[] Hash, byte[] TotpKey, long LastStep, int Failures, DateTimeOffset Failed)
    {
        /// <summary>Where the password was set. In release 0.1, a user could have another one at each machine. All work until the user sets a new one.</summary>
        public string Machine { get; init; } = "";
    }

    public bool Has(string userId) => Find(_records.Read(), userId) is not [];

    /// <exception cref="IdentityException">The password is the last way in for the account's administrators.</exception>
    public RecordSet Delete(User user) =>
        _records.Change(all => LastAdministrator.Keep(all, all.Without(Logins, login => login.UserId == user.Id), user.Account, time.GetUtcNow()));

    /// <summary>Replaces the user's password. A null TOTP key keeps the old key, and needs no code.</summary>
    /// <exception cref="RefusedException">The password is weak or too long, or the code does not belong to the new key.</exception>
    internal void Set(string userId, string password, byte[]? totpKey, string code)
    {
        RequireStrong(password);
        long? codeStep = totpKey is null ? null : Totp.FindStep(totpKey, code, time.GetUtcNow()); // 0 for a wrong code
        var salt = RandomNumberGenerator.GetBytes(16);
        var hash = Hash(TypedText.Normalize(System.Text.Encoding.UTF8.GetBytes(password)), salt, Iterations);
        _records.Change(all =>
        {
            var lastUsed = Find(all, userId).MaxBy(login => login.LastStep);
            var isWrongCode = codeStep == 0;
            var key = totpKey ?? lastUsed?.TotpKey;
            if (isWrongCode || key is null)
            {
                throw new RefusedException("The code is wrong. Check the key in your app, and your device's clock.");
            }

            var lastStep = codeStep ?? lastUsed!.LastStep;
            var created = new Login(userId, salt, Iterations, hash, key, lastStep, Failures: 0, Failed: default) { Machine = _records.Machine };
            return all.Without(Logins, login => login.UserId == userId).With(Logins, created);
        });
    }

    /// <summary>Refuses repetitions and sequences, as SP 800-63B 5.1.1.2 asks.</summary>
    internal static void RequireStrong(string password)
    {
        if (password.Length is < MinPasswordLength or > MaxPasswordLength)
        {
            throw new RefusedException($"The password must have {MinPasswordLength} to {MaxPasswordLength} characters.");
        }

        // A character is predictable if it and the two before it also occur in Sequences, or earlier in the password.
        const string Sequences = "ABCDEFGHIJKLMNOPQRSTUVWXYZ 01234567890 09876543210 QWERTYUIOP ASDFGHJKL ZXCVBNM PASSWORD STRONGROOM";
        var text = password.ToUpperInvariant();
        bool IsPredictable(int index) => $"{Sequences}\n{text[..index]}".Contains(text.Substring(index - 2, 3), StringComparison.Ordinal);
        var predictable = Enumerable.Range(2, text.Length - 2).Count(IsPredictable);
        if (text.Length - predictable < MinUnpredictable)
        {
            throw new RefusedException("This password is easy to guess, because it consists of repetitions or sequences. Choose several unrelated words.");
        }
    }

    /// <summary>
    /// Checks a password and a code. Each code works once. A failure counts only if one of the two was right, because
    /// anybody can get both wrong (<see cref="LoginAttempts"/> limits that). After five counted failures, the user has
    /// one attempt every five minutes. Attempts are stored first, so parallel attempts and restarts don't evade this.
    /// </summary>
    /// <param name="userId">Null for an unknown name. The password is hashed anyway, so that the time does not show which names exist.</param>
    internal bool Check(string? userId, string password, string code) =>
        Find(_records.ReadNewest(), userId).DefaultIfEmpty(UnknownUserLogin).Any(stored => Check(stored, password, code));

    // A refused attempt is written only if its password or its code was right. To hide that write, every refusal takes
    // at least MinRefusalDuration.
    private bool Check(Login stored, string password, string code)
    {
        var forms = TypedText.FormsOf(System.Text.Encoding.UTF8.GetBytes(password));
        var hashes = Array.ConvertAll(forms, form => Hash(form, stored.Salt, stored.Iterations));
        var hash = Array.Find(hashes, candidate => CryptographicOperations.FixedTimeEquals(candidate, stored.Hash)) ?? hashes[0];
        var began = Stopwatch.GetTimestamp();
        try
        {
            if (CheckAndRecordAttempt(stored, hash, code))
            {
                return true;
            }
        }
        catch (Exception unwritten) when (unwritten is IdentityException or IOException)
        {
            // The attempt could not be recorded, so it is refused even if it was right.
        }

        var remaining = MinRefusalDuration - Stopwatch.GetElapsedTime(began);
        Thread.Sleep(remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero);
        return false;
    }

    // Returns whether password and code are right, and false while the user must pause.
    // It checks both together, so timing does not show which is wrong.
    private bool CheckAndRecordAttempt(Login stored, byte[] hash, string code)
    {
        var now = time.GetUtcNow();
        var pause = TimeSpan.FromMinutes(PauseMinutes);
        var isRight = false;
        _records.Change(all =>
        {
            isRight = false; // Change can call this lambda more than once.
            var login = all.Find(Logins, Logins.NameOf(stored));
            var hasJustFailed = login is not null && (now - login.Failed).Duration() < pause;
            if (login is null || (login.Failures >= MaxFailures && hasJustFailed))
            {
                return all;
            }

            var step = Totp.FindStep(login.TotpKey, code, now); // 0 if the code is wrong
            var isPasswordRight = CryptographicOperations.FixedTimeEquals(hash, login.Hash);
            isRight = isPasswordRight & (step > login.LastStep); // Each code works only once.
            if (isRight)
            {
                return all.With(Logins, login with { LastStep = step, Failures = 0 });
            }

            var isPartlyRight = isPasswordRight | (step != 0);
            return all.With(Logins, isPartlyRight ? login with { Failures = login.Failures + 1, Failed = now } : login);
        });
        return isRight;
    }

    private static byte[] Hash(byte[] password, byte[] salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, iterations, HashAlgorithmName.SHA512, 32);

    private static Login[] Find(RecordSet all, string? userId) => [.. all.All(Logins).Where(login => login.UserId == userId)];
}
