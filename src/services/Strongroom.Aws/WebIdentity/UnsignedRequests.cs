using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.WebIdentity;

/// <summary>Limits the size and the rate of requests whose body must be read before their caller is known. Thread-safe.</summary>
public sealed class UnsignedRequests(TimeProvider time)
{
    public const int MaxBody = 64 << 10;
    public const int MaxPerSecond = 50;
    public const int MaxBurst = 500;

    // Addresses share these quotas by their hash, which bounds the memory and the total rate. Each is the time at which the quota is full again.
    // The array is its own lock.
    private readonly long[] _fullAt = new long[64];

    /// <exception cref="AwsException">The request exceeds a limit.</exception>
    public ValueTask<byte[]> ReadAsync(HttpContext http)
    {
        if (!TryAdmit(http.Connection.RemoteIpAddress))
        {
            throw new AwsException(
                "Throttling",
                $"Rate exceeded: an address can send {MaxPerSecond} unsigned requests a second. Reuse each session until it expires."
            );
        }

        if (http.Request.ContentLength > MaxBody)
        {
            throw Authentication.TooLarge(MaxBody);
        }

        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MaxBody;
        return Authentication.ReadBodyAsync(http.Request, MaxBody);
    }

    /// <summary>Limits each address's rate with a token bucket. Returns false if the bucket is empty.</summary>
    /// <remarks>A bucket is stored as the time at which it will be full again.</remarks>
    public bool TryAdmit(IPAddress? address)
    {
        var now = time.GetTimestamp();
        var cost = time.TimestampFrequency / MaxPerSecond;
        lock (_fullAt)
        {
            ref var fullAt = ref _fullAt[(uint)HashCode.Combine(address) % _fullAt.Length];
            var next = Math.Max(fullAt, now) + cost;
            if (next - now > MaxBurst * cost)
            {
                return false;
            }

            fullAt = next;
            return true;
        }
    }
}
