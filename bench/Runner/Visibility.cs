using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Json;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Bench;

/// <summary>
/// Measures the time from the acknowledgement of a change at one HSM until a program at another HSM sees it. That program does not know of
/// the change.
/// </summary>
internal static class Visibility
{
    private const int Changes = 200;

    /// <summary>Creates objects at one HSM, waits until another HSM finds them, and then deletes them.</summary>
    /// <param name="configuration">The configuration file of the PKCS#11 library.</param>
    /// <param name="pin">The PIN, name:password.</param>
    /// <param name="writer">The HSM that makes the changes.</param>
    /// <param name="reader">The HSM that must see the changes.</param>
    /// <returns>The delay of each creation and each deletion, in milliseconds.</returns>
    public static async Task<(List<double> Created, List<double> Deleted)> MeasureAsync(string configuration, string pin, MemberHsm writer, MemberHsm reader)
    {
        await using var writing = await LogInAsync(configuration, pin, writer);
        await using var reading = await LogInAsync(configuration, pin, reader);
        await using var writes = await writing.OpenSessionAsync(readWrite: true);
        await using var reads = await reading.OpenSessionAsync(readWrite: false);
        var created = new List<double>();
        var deleted = new List<double>();
        for (var change = 0; change < Changes; change++)
        {
            WireAttribute[] wanted = [new(Cka.Label, Encoding.UTF8.GetBytes($"seen-{change}"))];
            var handle = await writes.CreateObjectAsync([new(Cka.Class, BitConverter.GetBytes(Cko.Data)), new(Cka.Token, new byte[] { 1 }), .. wanted]);
            created.Add(await UntilAsync(reads, wanted, there: true));
            await writes.DestroyObjectAsync(handle);
            deleted.Add(await UntilAsync(reads, wanted, there: false));
        }

        return (created, deleted);
    }

    private static async Task<double> UntilAsync(HsmSession reads, WireAttribute[] wanted, bool there)
    {
        var began = Stopwatch.GetTimestamp();
        while ((await reads.FindAsync(wanted)).Count > 0 != there) { }

        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }

    private static async Task<HsmClient> LogInAsync(string configuration, string pin, MemberHsm hsm)
    {
        using var read = JsonDocument.Parse(await File.ReadAllTextAsync(configuration));
        var cluster = read.RootElement.GetProperty("clusters")[0];
        var client = new HsmClient(
            new HsmClientOptions
            {
                ClusterId = cluster.GetProperty("cluster_id").GetString(),
                Hsms = [new IPEndPoint(IPAddress.Parse(hsm.Address), 2223)],
                FollowCluster = false,
                Trust = ClusterTrust.FromFile(cluster.GetProperty("ca_file").GetString()!, cluster.GetProperty("cluster_key_sha256").GetString()),
            }
        );
        var (name, password) = (pin[..pin.IndexOf(':', StringComparison.Ordinal)], pin[(pin.IndexOf(':', StringComparison.Ordinal) + 1)..]);
        await client.LoginAsync(UserType.User, name, Encoding.UTF8.GetBytes(password));
        return client;
    }
}
