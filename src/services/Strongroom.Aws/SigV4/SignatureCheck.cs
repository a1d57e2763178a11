using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Strongroom.Files;

namespace Strongroom.Aws.SigV4;

/// <summary>Checks Signature Version 4. <c>CheckScope</c> can refuse a request before its body is read.</summary>
internal static partial class SignatureCheck
{
    /// <summary>Maximum difference between the client's clock and the server's. SDKs correct their clock by the header Date of a response.</summary>
    public static readonly TimeSpan Skew = TimeSpan.FromMinutes(5);

    // Only STS accepts presigned requests, and it ignores X-Amz-Expires. Kubernetes clients rely on this: they send 0 or 60.
    private static readonly TimeSpan PresignedFor = TimeSpan.FromMinutes(15);

    // The text that is hashed next. Each thread has its own, and uses it again for each request.
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _text;

    // The last time that was parsed, because all requests of one second have the same. Replaced as a whole.
    private static volatile ParsedTime? _lastTime;

    private sealed record ParsedTime(string Text, DateTimeOffset Value);

    /// <summary>Checks region, service and time. Also checks that the signature covers everything that changes the effect of the request.</summary>
    /// <param name="mayOmitHeaders">Whether AWS's own headers may be unsigned, because the service ignores them.</param>
    /// <exception cref="SignatureException">The signature is for something else.</exception>
    public static void CheckScope(SignedRequest request, Authorization authorization, string service, DateTimeOffset now, bool mayOmitHeaders = false)
    {
        var problems = new List<string>();
        if (!RegionName.IsValid(authorization.Region))
        {
            problems.Add($"Credential should be scoped to a valid region, not '{authorization.Region}'.");
        }

        if (authorization.Service != service)
        {
            problems.Add($"Credential should be scoped to correct service: '{service}'.");
        }

        if (authorization.Terminator != "aws4_request")
        {
            problems.Add($"Credential should be scoped with a valid terminator: 'aws4_request', not '{authorization.Terminator}'.");
        }

        if (!authorization.Time.StartsWith(authorization.Date, StringComparison.Ordinal) || authorization.Date.Length != 8)
        {
            problems.Add(
                $"Date in Credential scope does not match YYYYMMDD from ISO-8601 version of date from HTTP: '{authorization.Date}' != '{authorization.Time[..Math.Min(8, authorization.Time.Length)]}', from '{authorization.Time}'."
            );
        }

        ReportUnsignedHeaders(problems, request, authorization, mayOmitHeaders);
        if (problems.Count > 0)
        {
            throw new SignatureException(SignatureProblem.Mismatch, string.Join(' ', problems));
        }

        CheckTime(authorization, now);
    }

    /// <exception cref="SignatureException">The signatures differ.</exception>
    public static void Check(SignedRequest request, Authorization authorization, string secret, ReadOnlySpan<byte> body)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Span<char> digits = stackalloc char[2 * hash.Length];
        SignatureHashes.Hash(body, hash);
        Convert.TryToHexStringLower(hash, digits, out _);
        if (request.Headers["X-Amz-Content-Sha256"] is [{ Length: > 0 } claimed, ..] && !digits.SequenceEqual(claimed))
        {
            throw SignatureException.Mismatch;
        }

        // Hash the canonical request. The buffers hash and digits are reused.
        var text = _text ??= new ArrayBufferWriter<byte>(1024);
        text.ResetWrittenCount();
        WriteCanonical(text, request, authorization, digits);
        SignatureHashes.Hash(text.WrittenSpan, hash);
        Convert.TryToHexStringLower(hash, digits, out _);

        // Build SigV4's "string to sign", and compare its HMAC with the signature.
        text.ResetWrittenCount();
        Write(text, Authorization.Algorithm, '\n');
        Write(text, authorization.Time, '\n');
        Write(text, authorization.Date, '/');
        Write(text, authorization.Region, '/');
        Write(text, authorization.Service, '/');
        Write(text, authorization.Terminator, '\n');
        Write(text, digits);
        Span<byte> expected = stackalloc byte[SHA256.HashSizeInBytes];
        SignatureHashes.Mac(RequestSigningKey.Derive(secret, authorization.Date, authorization.Region, authorization.Service), text.WrittenSpan, expected);
        Span<byte> given = stackalloc byte[SHA256.HashSizeInBytes];
        var isWellFormed =
            authorization.Signature.Length == 2 * given.Length && Convert.FromHexString(authorization.Signature, given, out _, out _) == OperationStatus.Done;
        if (!isWellFormed || !CryptographicOperations.FixedTimeEquals(expected, given))
        {
            throw SignatureException.Mismatch;
        }
    }

    private static void WriteCanonical(ArrayBufferWriter<byte> text, SignedRequest request, Authorization authorization, ReadOnlySpan<char> bodyHash)
    {
        string query;
        try
        {
            query = QueryParameters.Canonical(request.Query);
        }
        catch (FormatException)
        {
            throw SignatureException.Mismatch;
        }

        Write(text, request.Method, '\n');
        Write(text, request.Path, '\n');
        Write(text, query, '\n');
        var names = authorization.SignedHeaders;
        foreach (var name in names)
        {
            // Even the header Host is not normalised, because clients sign it with or without the port.
            Write(text, name, ':');
            var values = request.Headers[name];
            for (var i = 0; i < values.Count - 1; i++)
            {
                Write(text, CollapseSpaces(values[i]), ',');
            }

            Write(text, values.Count == 0 ? "" : CollapseSpaces(values[^1]), '\n');
        }

        Write(text, part: "", '\n');
        for (var i = 0; i < names.Length; i++)
        {
            Write(text, names[i], i < names.Length - 1 ? ';' : '\n');
        }

        Write(text, bodyHash);
    }

    private static void Write(ArrayBufferWriter<byte> text, ReadOnlySpan<char> part, char? separator = null)
    {
        var room = text.GetSpan(Encoding.UTF8.GetMaxByteCount(part.Length) + 1);
        var length = Encoding.UTF8.GetBytes(part, room);
        if (separator is not null)
        {
            room[length++] = (byte)separator.Value;
        }

        text.Advance(length);
    }

    private static string CollapseSpaces(string? value)
    {
        var trimmed = value?.Trim() ?? "";
        return trimmed.Contains("  ", StringComparison.Ordinal) ? Blanks().Replace(trimmed, " ") : trimmed;
    }

    // Host, the time and all of AWS's own headers must be signed. Otherwise an attacker could change X-Amz-Target of an intercepted request
    // and execute another operation.
    private static void ReportUnsignedHeaders(List<string> problems, SignedRequest request, Authorization authorization, bool mayOmitHeaders)
    {
        var signed = authorization.SignedHeaders;
        if (!signed.Contains("host"))
        {
            Add("Host");
        }

        var isPresigned = authorization.ValidFor is not null;
        var usesSignedDate = signed.Contains("date") && !request.Headers.ContainsKey("X-Amz-Date");
        if (!isPresigned && !signed.Contains("x-amz-date") && !usesSignedDate)
        {
            Add("X-Amz-Date");
        }

        foreach (var (name, _) in request.Headers)
        {
            if (!mayOmitHeaders && MustBeSigned(name) && !signed.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                Add(name);
            }
        }

        static bool MustBeSigned(string name) =>
            name.StartsWith("X-Amz-", StringComparison.OrdinalIgnoreCase) && !name.Equals("X-Amz-Date", StringComparison.OrdinalIgnoreCase);

        void Add(string name) => problems.Add($"'{name}' must be a 'SignedHeader' in the AWS Authorization.");
    }

    private static DateTimeOffset ParseSigningTime(Authorization authorization)
    {
        var text = authorization.Time;
        if (_lastTime is { } last && last.Text == text)
        {
            return last.Value;
        }

        if (!DateTimeOffset.TryParseExact(text, Authorization.TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var signed))
        {
            throw new SignatureException(
                SignatureProblem.Incomplete,
                $"Date must be in ISO-8601 'basic format'. Got '{text}'. See http://en.wikipedia.org/wiki/ISO_8601"
            );
        }

        _lastTime = new(text, signed);
        return signed;
    }

    private static void CheckTime(Authorization authorization, DateTimeOffset now)
    {
        var signedAt = ParseSigningTime(authorization);
        var earliest = now - (authorization.ValidFor is null ? Skew : PresignedFor);
        var latest = now + Skew;
        if (signedAt < earliest)
        {
            throw new SignatureException(
                SignatureProblem.Mismatch,
                $"Signature expired: {authorization.Time} is now earlier than {FormatTime(earliest)} ({FormatTime(now)} - {FormatMinutes(now - earliest)} min.)"
            );
        }

        if (signedAt > latest)
        {
            throw new SignatureException(
                SignatureProblem.Mismatch,
                $"Signature not yet current: {authorization.Time} is still later than {FormatTime(latest)} ({FormatTime(now)} + {FormatMinutes(Skew)} min.)"
            );
        }
    }

    private static string FormatTime(DateTimeOffset time) => time.UtcDateTime.ToString(Authorization.TimeFormat, CultureInfo.InvariantCulture);

    private static string FormatMinutes(TimeSpan time) => ((int)time.TotalMinutes).ToString(CultureInfo.InvariantCulture);

    [GeneratedRegex(" {2,}")]
    private static partial Regex Blanks();
}
