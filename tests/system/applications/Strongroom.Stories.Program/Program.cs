// The .NET program of ../test_stories.py, which describes the commands. All threads of the pool are blocked for as long as it runs.
using System.Globalization;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Client.Keys;

ThreadPool.GetMinThreads(out var poolThreads, out _);
ThreadPool.SetMaxThreads(poolThreads, poolThreads);
for (var i = 0; i <= poolThreads; i++)
{
    ThreadPool.QueueUserWorkItem(_ => Thread.Sleep(Timeout.Infinite));
}

var cluster = HsmClientOptions.FromFile(Environment.GetEnvironmentVariable("STRONGROOM_PKCS11_CONFIG")!);
using var keys = Open();
using var signing = Wait(keys.GetOrCreateECDsaAsync("signing", ECCurve.NamedCurves.nistP256));
using var rsa = Wait(keys.GetOrCreateRsaAsync("rsa", 2048));
using var agreement = Wait(keys.GetOrCreateECDiffieHellmanAsync("agreement", ECCurve.NamedCurves.nistP256));
var aes = Wait(keys.GetOrCreateAesGcmAsync("aes"));
var (workers, isBusy, failure) = (Array.Empty<Thread>(), false, default(Exception));

for (Console.WriteLine("ok"); Console.ReadLine()?.Split(' ') is [var command, .. var words]; )
{
    try
    {
        Console.WriteLine(Run(command, Array.ConvertAll(words, word => int.Parse(word, CultureInfo.InvariantCulture))));
    }
    catch (Exception failed) when (failed is CryptographicException or HsmRefusedException or HsmUnreachableException)
    {
        Console.WriteLine($"{(failed is HsmKeyUnavailableException or HsmUnreachableException ? "unavailable" : "refused")} {failed.Message}");
    }
}

string Run(string command, int[] numbers)
{
    switch (command)
    {
        case "sign" or "new-password":
            signing.SignHash(new byte[32]);
            agreement.DeriveKeyMaterial(agreement.PublicKey);
            break;
        case "encrypt":
            var (plaintext, associated) = (RandomNumberGenerator.GetBytes(numbers[0]), new byte[numbers[1]]);
            var encrypted = aes.Encrypt(plaintext, associated);
            try
            {
                return aes.Decrypt(encrypted, associated).SequenceEqual(plaintext) ? "ok" : "lost";
            }
            catch (CryptographicException failed)
            {
                return $"lost {failed.Message}";
            }

        case "decrypt-rsa":
            rsa.Decrypt(new byte[numbers[0]], RSAEncryptionPadding.OaepSHA256);
            break;
        case "label":
            Wait(keys.CreateAesGcmAsync(new string('a', numbers[0])));
            Wait(keys.GetAesGcmAsync(new string('a', numbers[0])));
            break;
        case "second-user":
            Wait(keys.GetECDsaAsync("signing")).Dispose();
            using (var second = Open())
            {
                Wait(second.GetECDsaAsync("signing")).SignHash(new byte[32]);
            }

            break;
        case "busy":
            isBusy = true;
            workers = [.. Enumerable.Range(0, numbers[0]).Select(_ => new Thread(Work))];
            Array.ForEach(workers, worker => worker.Start());
            break;
        case "calm":
            Volatile.Write(ref isBusy, false);
            Array.ForEach(workers, worker => worker.Join());
            return failure is null ? "ok" : $"failed {failure.Message}";
    }

    return "ok";
}

void Work()
{
    try
    {
        for (; Volatile.Read(ref isBusy); Thread.Sleep(200))
        {
            signing.SignHash(new byte[32]);
        }
    }
    catch (CryptographicException failed)
    {
        failure = failed;
    }
}

HsmKeyStore Open() => new(cluster, args[0], _ => new(File.ReadAllText(args[1])));

static T Wait<T>(Task<T> task) => task.GetAwaiter().GetResult();
