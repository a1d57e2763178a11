using System.Buffers;
using System.Numerics;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Requests;
using Strongroom.Files;

namespace Strongroom.Aws.Serving;

/// <summary>Reads request bodies up to <see cref="Limit"/>.</summary>
public static class RequestBody
{
    /// <summary>Maximum size in bytes.</summary>
    public const int Limit = RequestLimits.Body;

    // Shared by all servers in this process, because they share its memory.
    private static readonly BodyQuota Quota = new(RequestLimits.UnfinishedBodies);

    /// <summary>Returns the complete body, or null if it has more than <see cref="Limit"/> bytes.</summary>
    /// <remarks>
    /// Most clients send the whole body before they read the response. So a larger body is read to its end and dropped. Otherwise these
    /// clients would see a broken connection instead of the response.
    /// </remarks>
    /// <exception cref="BadHttpRequestException">The body ended early, or does not have the framing of HTTP/1.1.</exception>
    /// <exception cref="TooManyBodiesException">Incomplete bodies take too much memory, and this one began first.</exception>
    public static async ValueTask<byte[]?> ReadAsync(HttpRequest request)
    {
        try
        {
            var read = await request.BodyReader.ReadAsync(request.HttpContext.RequestAborted);
            if (!read.IsCompleted || read.Buffer.Length > Limit)
            {
                request.BodyReader.AdvanceTo(read.Buffer.Start);
                return await ReadPartsAsync(request);
            }

            // Most bodies arrive as a whole.
            var whole = read.Buffer.ToArray();
            request.BodyReader.AdvanceTo(read.Buffer.End);
            return whole;
        }
        catch (BadHttpRequestException refused) when (refused.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            return null;
        }
    }

    // Reads until the body ends. If it is too large, frees the buffer, reads and drops the rest, and returns null.
    private static async Task<byte[]?> ReadPartsAsync(HttpRequest request)
    {
        var body = Array.Empty<byte>();
        var length = 0;
        using var quotaShare = Quota.Register(request.HttpContext.RequestAborted);
        var isTooLarge = false;
        try
        {
            while (true)
            {
                var read = await request.BodyReader.ReadAsync(quotaShare.Refused);
                isTooLarge |= length + read.Buffer.Length > Limit;
                var newLength = isTooLarge ? 0 : length + (int)read.Buffer.Length;
                if (isTooLarge || newLength > body.Length)
                {
                    using var oldBuffer = new ClearedBytes(body); // Wiped after the resize. Length 0 frees the memory.
                    Array.Resize(ref body, (int)BitOperations.RoundUpToPowerOf2((uint)newLength));
                }

                if (!isTooLarge)
                {
                    read.Buffer.CopyTo(body.AsSpan(length));
                }

                length = newLength;
                quotaShare.SetSize(body.Length);
                request.BodyReader.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                {
                    return isTooLarge ? null : body[..length];
                }
            }
        }
        catch (OperationCanceledException) when (!request.HttpContext.RequestAborted.IsCancellationRequested)
        {
            throw new TooManyBodiesException(); // The quota has cancelled this read.
        }
        finally
        {
            CryptographicOperations.ZeroMemory(body);
        }
    }
}
