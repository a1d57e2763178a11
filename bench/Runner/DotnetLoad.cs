using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Client.Keys;

namespace Strongroom.Bench;

/// <summary>Like the work p256-sign-token of load/load.c, with synchronous calls of the .NET client. Prints the signatures a second for each line of input.</summary>
internal static class DotnetLoad
{
    public static async Task RunAsync(int threads)
    {
        var pin = Environment.GetEnvironmentVariable("STRONGROOM_PIN")!.Split(':', 2);
        await using var keys = await HsmKeyStore.OpenAsync(
            HsmClientOptions.FromFile(Environment.GetEnvironmentVariable("STRONGROOM_PKCS11_CONFIG")!) with
            {
                FollowCluster = false,
            },
            pin[0],
            pin[1]
        );
        using var key = await keys.GetOrCreateECDsaAsync("bench", ECCurve.NamedCurves.nistP256);
        while (double.TryParse(Console.ReadLine(), out var seconds))
        {
            var time = Stopwatch.StartNew();
            var counts = await Task.WhenAll(
                Enumerable.Range(0, threads).Select(_ => Task.Factory.StartNew(() => Sign(key, time, seconds), TaskCreationOptions.LongRunning))
            );
            Console.WriteLine((int)(counts.Sum() / time.Elapsed.TotalSeconds));
        }
    }

    private static int Sign(ECDsa key, Stopwatch time, double seconds)
    {
        var (count, digest) = (0, new byte[32]);
        for (; time.Elapsed.TotalSeconds < seconds; count++)
        {
            key.SignHash(digest);
        }

        return count;
    }
}
