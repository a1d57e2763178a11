using System.Buffers;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Requests;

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
    public static async Task<byte[]?> ReadAsync(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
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

    private static async Task<byte[]?> ReadPartsAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        using var place = Quota.Begin(request.HttpContext.RequestAborted);
        var isTooLarge = false;
        try
        {
            while (true)
            {
                var read = await request.BodyReader.ReadAsync(place.Refused);
                isTooLarge |= body.Length + read.Buffer.Length > Limit;
                if (isTooLarge)
                {
                    body.SetLength(0);
                    body.Capacity = 0;
                }
                else
                {
                    foreach (var part in read.Buffer)
                    {
                        body.Write(part.Span);
                    }
                }

                place.Take(body.Capacity);
                request.BodyReader.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                {
                    return isTooLarge ? null : body.ToArray();
                }
            }
        }
        catch (OperationCanceledException) when (!request.HttpContext.RequestAborted.IsCancellationRequested)
        {
            throw new TooManyBodiesException();
        }
    }
}
