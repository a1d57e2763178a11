using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using Strongroom.Files;

namespace Strongroom.Aws.SigV4;

/// <summary>The description of a request's signature. It is in the header Authorization, or in the query string of a presigned request.</summary>
/// <param name="Date">The day in the credential, yyyyMMdd.</param>
/// <param name="Terminator">aws4_request.</param>
/// <param name="SignedHeaders">The names of the signed headers as sent, in lower case.</param>
/// <param name="Signature">64 hexadecimal digits.</param>
/// <param name="Time">When the request was signed, yyyyMMddTHHmmssZ.</param>
/// <param name="ValidFor">X-Amz-Expires of a presigned request. Null for other requests.</param>
internal sealed record Authorization(
    string AccessKeyId,
    string Date,
    string Region,
    string Service,
    string Terminator,
    string[] SignedHeaders,
    string Signature,
    string Time,
    string? Token,
    TimeSpan? ValidFor
)
{
    public const string Algorithm = RequestSigner.Algorithm;
    public const string SignatureParameter = "X-Amz-Signature";
    public const string TimeFormat = RequestSigner.TimeFormat;
    private const int MaxValidity = 604800;
    private const string TokenName = "X-Amz-Security-Token";

    // The header without this last part is the key of the cache.
    private const string SignatureLabel = ", Signature=";
    private const int SignatureLength = 64;
    private const int MaxCachedLength = 512;
    private const int MaxCacheEntries = 1000;
    private static readonly ConcurrentDictionary<string, Authorization> Cache = new(StringComparer.Ordinal);

    /// <exception cref="SignatureException">The request has no signature, or the description of its signature is incomplete.</exception>
    public static Authorization Read(SignedRequest request, bool mayBePresigned)
    {
        if (request.Headers.Authorization is [{ Length: > 0 } header, ..])
        {
            return ReadHeader(header, request.Headers);
        }

        return mayBePresigned && request.Query.Contains(SignatureParameter, StringComparison.Ordinal)
            ? ReadQuery(request.Query)
            : throw new SignatureException(SignatureProblem.Missing, "Missing Authentication Token");
    }

    // A client's Authorization headers differ only in the signature at the end. So the part before it is cached.
    private static Authorization ReadHeader(string header, IHeaderDictionary headers)
    {
        var prefixLength = header.Length - SignatureLength - SignatureLabel.Length;
        var isCacheable =
            prefixLength is > 0 and <= MaxCachedLength
            && header.AsSpan(prefixLength).StartsWith(SignatureLabel)
            && !header.AsSpan(prefixLength + SignatureLabel.Length).Contains(','); // No other part follows the signature.
        if (!isCacheable || ReadSigningTime(headers) is not { } time)
        {
            return ParseHeader(header, headers);
        }

        var prefix = header.AsSpan(0, prefixLength);
        if (!Cache.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(prefix, out var cached))
        {
            cached = ParseHeader(header, headers);
            if (Cache.Count >= MaxCacheEntries)
            {
                Cache.Clear();
            }

            Cache[header[..prefixLength]] = cached with { Token = null };
        }

        return cached with
        {
            Signature = header[^SignatureLength..],
            Time = time,
            Token = headers[TokenName],
        };
    }

    private static Authorization ParseHeader(string header, IHeaderDictionary headers)
    {
        var algorithm = header.Split(' ', 2)[0];
        if (algorithm != Algorithm)
        {
            throw Incomplete($"Unsupported AWS 'algorithm': '{algorithm}'.");
        }

        var parts = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var part in header[algorithm.Length..].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var equalsAt = part.IndexOf('=', StringComparison.Ordinal);
            if (equalsAt <= 0 || !parts.TryAdd(part[..equalsAt], part[(equalsAt + 1)..]))
            {
                throw Incomplete($"'{part}' not a valid key=value pair (missing equal-sign) in Authorization header.");
            }
        }

        string[] required = ["Credential", "Signature", "SignedHeaders"];
        var missing = required.Except(parts.Keys).Select(name => $"Authorization header requires '{name}' parameter.").ToList();
        var time = ReadSigningTime(headers);
        if (time is null)
        {
            missing.Add("Authorization header requires existence of either a 'X-Amz-Date' or a 'Date' header.");
        }

        if (missing.Count > 0)
        {
            throw Incomplete(string.Join(' ', missing));
        }

        return Of(parts["Credential"], parts["SignedHeaders"], parts["Signature"], time!, headers[TokenName], validFor: null);
    }

    private static Authorization ReadQuery(string query)
    {
        Dictionary<string, string> parts;
        try
        {
            parts = QueryParameters.Parse(query).DistinctBy(pair => pair.Key).ToDictionary(StringComparer.Ordinal);
        }
        catch (FormatException error)
        {
            throw Incomplete(error.Message);
        }

        string[] required = ["X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date", "X-Amz-Expires", "X-Amz-SignedHeaders", SignatureParameter];
        string[] missing = [.. required.Except(parts.Keys).Select(name => $"AWS query-string parameters must include '{name}'.")];
        if (missing.Length > 0)
        {
            throw Incomplete(string.Join(' ', missing));
        }

        if (parts["X-Amz-Algorithm"] != Algorithm)
        {
            throw Incomplete($"Unsupported AWS 'algorithm': '{parts["X-Amz-Algorithm"]}'.");
        }

        if (!int.TryParse(parts["X-Amz-Expires"], NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) || seconds > MaxValidity)
        {
            throw Incomplete($"X-Amz-Expires must be a number of seconds from 0 to {MaxValidity}.");
        }

        var token = parts.GetValueOrDefault(TokenName);
        var validFor = TimeSpan.FromSeconds(seconds);
        return Of(parts["X-Amz-Credential"], parts["X-Amz-SignedHeaders"], parts[SignatureParameter], parts["X-Amz-Date"], token, validFor);
    }

    private static Authorization Of(string credential, string signedHeaders, string signature, string time, string? token, TimeSpan? validFor) =>
        credential.Split('/') is [var key, var date, var region, var service, var terminator]
            ? new(key, date, region, service, terminator, signedHeaders.Split(';'), signature, time, token, validFor)
            : throw Incomplete($"Credential must have exactly 5 slash-delimited elements, e.g. keyid/date/region/service/term, got '{credential}'.");

    // Prefers the header X-Amz-Date to Date. HTTP libraries write Date in RFC 9110's format, so it is converted.
    private static string? ReadSigningTime(IHeaderDictionary headers)
    {
        if (headers["X-Amz-Date"] is [{ Length: > 0 } time, ..])
        {
            return time;
        }

        if (headers.Date is not [{ Length: > 0 } date, ..])
        {
            return null;
        }

        return DateTimeOffset.TryParseExact(date, "r", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var parsed)
            ? parsed.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)
            : date;
    }

    private static SignatureException Incomplete(string message) => new(SignatureProblem.Incomplete, message);
}
