using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Strongroom.Aws.Serving;

namespace Strongroom.Vault;

/// <summary>The body of an authenticated request. Dispose it after the answer is sent.</summary>
/// <remarks>Bodies can be far larger than in AWS's APIs. A large one needs ten times its size in memory,
/// so the process handles one at a time.</remarks>
internal sealed class VaultBody(HttpContext http) : IDisposable
{
    /// <summary>Maximum size of one value to encrypt, in bytes.</summary>
    public const int MaxValueLength = 32 << 20;

    // The ciphertext of the longest value in base64, with room for a context.
    private const int MaxBodyLength = (MaxValueLength / 3 * 4) + (1 << 20);
    private const int Depth = 8;

    // Each token becomes an object of about 100 bytes. No body of RequestBody.Limit bytes has more tokens.
    private const int MaxTokens = RequestBody.Limit;

    // For waiting and receiving together. Vault's own limit for a request is the same.
    private static readonly TimeSpan ReceiveTimeout = TimeSpan.FromSeconds(90);
    private static readonly SemaphoreSlim LargeBodyLock = new(1, 1);

    private CancellationTokenRegistration _slowReader;
    private CancellationTokenSource? _deadline;
    private bool _hasLock;

    private static VaultRefusal TooLarge =>
        new(
            StatusCodes.Status413PayloadTooLarge,
            $"http: request body too large: a value has at most {MaxValueLength >> 20} MiB, and a body at most {MaxTokens} JSON tokens"
        );

    /// <exception cref="VaultRefusal">The body is too large, or other large requests take too long.</exception>
    /// <exception cref="JsonException">The body is not a JSON object.</exception>
    public async Task<JsonObject> ReadAsync()
    {
        var isKnownToBeSmall = http.Request.ContentLength <= RequestBody.Limit;
        var body = isKnownToBeSmall ? await RequestBody.ReadAsync(http.Request) ?? throw TooLarge : await ReadLargeAsync();
        return body.IsEmpty ? [] : Parse(body.Span);
    }

    public void Dispose()
    {
        _slowReader.Dispose();
        _deadline?.Dispose();
        if (_hasLock)
        {
            _hasLock = false;
            LargeBodyLock.Release();
        }
    }

    private static JsonObject Parse(ReadOnlySpan<byte> body)
    {
        // Limit the number of JSON tokens before building a tree. Each takes at least a byte, so short bodies are safe.
        if (body.Length > MaxTokens)
        {
            var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = Depth });
            var tokens = 0;
            while (reader.Read())
            {
                if (++tokens > MaxTokens)
                {
                    throw TooLarge;
                }
            }
        }

        var options = new JsonDocumentOptions { MaxDepth = Depth, AllowDuplicateProperties = false };
        return JsonNode.Parse(body, documentOptions: options) as JsonObject ?? throw new JsonException();
    }

    // Also reads bodies in chunks, whose length is unknown. They need the lock only when they become large.
    private async Task<ReadOnlyMemory<byte>> ReadLargeAsync()
    {
        // A body that is slightly too large is read to its end. Otherwise most clients would see a broken connection instead of the refusal.
        http.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = 2L * MaxBodyLength;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        deadline.CancelAfter(ReceiveTimeout);
        var body = new ArrayBufferWriter<byte>();
        var length = 0L;
        try
        {
            while (true)
            {
                var read = await http.Request.BodyReader.ReadAsync(deadline.Token);
                length += read.Buffer.Length;
                if (length <= MaxBodyLength)
                {
                    read.Buffer.CopyTo(body.GetSpan((int)read.Buffer.Length));
                    body.Advance((int)read.Buffer.Length);
                }

                http.Request.BodyReader.AdvanceTo(read.Buffer.End);
                if (length > RequestBody.Limit && !_hasLock)
                {
                    await TakeLockAsync(deadline.Token);
                }

                if (read.IsCompleted)
                {
                    return length <= MaxBodyLength ? body.WrittenMemory : throw TooLarge;
                }
            }
        }
        catch (BadHttpRequestException refused) when (refused.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            throw TooLarge;
        }
        catch (OperationCanceledException) when (!http.RequestAborted.IsCancellationRequested)
        {
            throw new VaultRefusal(
                StatusCodes.Status429TooManyRequests,
                $"the body was not received within {ReceiveTimeout.TotalSeconds:0} s: large requests are handled one at a time"
            );
        }
    }

    private async Task TakeLockAsync(CancellationToken cancel)
    {
        await LargeBodyLock.WaitAsync(cancel);
        _hasLock = true;

        // A client that reads its answer slowly must not keep the lock for hours.
        _deadline = new CancellationTokenSource(2 * ReceiveTimeout);
        _slowReader = _deadline.Token.Register(http.Abort);
    }
}
