using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Files;

/// <summary>
/// Derives the key of Signature Version 4 for one day, region and service. The keys are cached, because clients sign thousands of requests
/// with the same one.
/// </summary>
public static class RequestSigningKey
{
    private const int MaxCached = 1000;
    private static readonly ConcurrentDictionary<(string Secret, string Date, string Region, string Service), byte[]> Cache = new();

    public static byte[] Derive(string secret, string date, string region, string service)
    {
        if (Cache.TryGetValue((secret, date, region, service), out var cached))
        {
            return cached;
        }

        var key = Encoding.UTF8.GetBytes("AWS4" + secret);
        foreach (var part in (string[])[date, region, service, "aws4_request"])
        {
            key = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(part));
        }

        if (Cache.Count >= MaxCached)
        {
            Cache.Clear();
        }

        return Cache[(secret, date, region, service)] = key;
    }
}
