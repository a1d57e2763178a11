using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Kms.Access;
using Strongroom.Kms.Fleet;

namespace Strongroom.Kms.Seeds;

/// <summary>
/// Creates the keys of a seed file. This happens once each time the file is written. The keys are imported in the same way as those
/// of a customer. So their material is in plaintext in this process for a moment.
/// </summary>
internal sealed class Seeding(RecordStore records, KmsState state, KeyFleet fleet, TimeProvider time, SeedPlan plan, ILogger log)
{
    private const int AesKeySize = 32;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken stop)
    {
        // A file that was seeded before this start is not seeded again, because its aliases and keys may have been changed since.
        var result = SeedPlan.ResultOf(plan.File);
        var writtenAtStart = File.GetLastWriteTimeUtc(plan.File); // read first, because the file may be replaced while the result is read
        var isDone = File.Exists(result) && await File.ReadAllTextAsync(result, stop) == SeedPlan.Done;
        var (done, again) = (isDone ? writtenAtStart : DateTime.MinValue, long.MaxValue);
        await Background.RepeatAsync(Interval, TimeProvider.System, SeedIfDueAsync, stop);

        async Task SeedIfDueAsync(CancellationToken cancel)
        {
            var written = File.GetLastWriteTimeUtc(plan.File);
            if ((written != done || Environment.TickCount64 >= again) && File.Exists(plan.File))
            {
                done = written;
                again = await SeedAsync(cancel) ? long.MaxValue : Environment.TickCount64 + (long)TryAgainAfter.TotalMilliseconds;
            }
        }
    }

    private async Task<bool> SeedAsync(CancellationToken cancel)
    {
        var result = SeedPlan.Done;
        try
        {
            foreach (var key in SeedFile.Parse(await File.ReadAllTextAsync(plan.File, cancel)).Keys)
            {
                await SeedAsync(key, cancel);
            }
        }
        catch (Exception failed) when (failed is AwsException or FormatException or IOException or CryptographicException)
        {
            result = failed.Message;
            log.WorkFailed(plan.File, failed.Message);
        }

        DurableFile.Replace(SeedPlan.ResultOf(plan.File), System.Text.Encoding.UTF8.GetBytes(result), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return result == SeedPlan.Done;
    }

    private async Task SeedAsync(SeedKey seed, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var (account, region) = (seed.Account ?? plan.Account, seed.Region ?? plan.Region);
        if (state.Key(new KeyName(region, seed.Id)) is null)
        {
            var key = new KeyRecord
            {
                Account = account,
                Region = region,
                Id = seed.Id,
                Created = now,
                Spec = seed.Spec,
                Usage = seed.Usage,
                Origin = KeyRecord.Imported,
                Description = seed.Description,
                Policy = KeyPolicies.Default(account),
            };
            key = key with { Materials = [await ImportAsync(key, seed, cancel)] };
            await records.ChangeAsync(
                set =>
                {
                    set.Put(key);
                    return true;
                },
                cancel
            );
        }

        foreach (var alias in (seed.Aliases ?? []).Where(alias => state.Alias(region, account, alias)?.Key != seed.Id))
        {
            await records.ChangeAsync(
                set =>
                {
                    set.Put(new AliasRecord(account, region, alias, seed.Id, now, now));
                    return true;
                },
                cancel
            );
        }
    }

    private async Task<Material> ImportAsync(KeyRecord key, SeedKey seed, CancellationToken cancel)
    {
        var request = Guid.NewGuid().ToString();
        var begun = await fleet.BeginImportAsync(request, key.Id, "RSA_2048", cancel);
        using var wrapping = RSA.Create();
        wrapping.ImportSubjectPublicKeyInfo(begun.PublicKey.Span, out _);
        var material = seed.Read();
        try
        {
            return KeyKinds.IsAsymmetric(key.Spec)
                ? await fleet.FinishImportAsync(request, key, begun.ImportToken, "RSA_AES_KEY_WRAP_SHA_256", WrapTwice(wrapping, material), cancel)
                : await fleet.FinishImportAsync(
                    request,
                    key,
                    begun.ImportToken,
                    "RSAES_OAEP_SHA_256",
                    wrapping.Encrypt(material, RSAEncryptionPadding.OaepSHA256),
                    cancel
                );
        }
        finally
        {
            CryptographicOperations.ZeroMemory(material);
        }
    }

    // A private key is too long for RSA. So an AES key wraps it, and RSA wraps the AES key.
    private static byte[] WrapTwice(RSA wrapping, byte[] material)
    {
        using var aes = Aes.Create();
        aes.Key = RandomNumberGenerator.GetBytes(AesKeySize);
        return [.. wrapping.Encrypt(aes.Key, RSAEncryptionPadding.OaepSHA256), .. aes.EncryptKeyWrapPadded(material)];
    }
}
