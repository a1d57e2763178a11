using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Audit;

/// <summary>
/// The HSM's signed statement that the log contains all events up to <see cref="Sequence"/>. Copies of heads are in the cluster's store, in
/// exports and at the receivers of forwarded logs. Comparing a log with such a copy shows whether the log was truncated or rewritten.
/// </summary>
/// <param name="Sequence">Number of the last event.</param>
/// <param name="Chain">The value of the hash chain that the signature covers.</param>
/// <param name="Signature">ECDSA with SHA-384 in DER, by the HSM's identity key.</param>
public sealed record AuditHead(string Cluster, string Hsm, uint Reboot, ulong Sequence, AuditDigest Chain, DateTimeOffset Time, ReadOnlyMemory<byte> Signature)
{
    private const int MaxTextLength = 4096;

    /// <summary>
    /// Returns the signed data. It begins with three zero-terminated texts: a fixed one, the cluster and the HSM. Then
    /// come reboot (4 bytes), sequence (8) and time in microseconds (8), all big-endian, and the hash chain's value.
    /// </summary>
    public static byte[] SignedBytes(string cluster, string hsm, uint reboot, ulong sequence, in AuditDigest chain, DateTimeOffset time)
    {
        var text = Encoding.UTF8.GetBytes($"strongroom audit head v1\0{cluster}\0{hsm}\0");
        var bytes = new byte[text.Length + 20 + AuditDigest.Size];
        text.CopyTo(bytes, 0);
        var rest = bytes.AsSpan(text.Length);
        BinaryPrimitives.WriteUInt32BigEndian(rest, reboot);
        BinaryPrimitives.WriteUInt64BigEndian(rest[4..], sequence);
        BinaryPrimitives.WriteInt64BigEndian(rest[12..], AuditTime.ToMicroseconds(time));
        ((ReadOnlySpan<byte>)chain).CopyTo(rest[20..]);
        return bytes;
    }

    /// <summary>Whether the key of this certificate has signed the head.</summary>
    public bool IsSignedBy(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPublicKey();
        var signed = SignedBytes(Cluster, Hsm, Reboot, Sequence, Chain, Time);
        return key is not null && key.VerifyData(signed, Signature.Span, HashAlgorithmName.SHA384, DSASignatureFormat.Rfc3279DerSequence);
    }

    /// <summary>Returns one line of JSON. Heads are exported and forwarded in this form.</summary>
    public string ToJson() =>
        new JsonObject
        {
            ["record"] = "head",
            ["cluster"] = Cluster,
            ["hsm"] = Hsm,
            ["reboot"] = Reboot,
            ["sequence"] = Sequence,
            ["time"] = AuditTime.ToMicroseconds(Time),
            ["chain"] = Chain.ToString(),
            ["signature"] = Convert.ToBase64String(Signature.Span),
        }.ToJsonString();

    /// <exception cref="AuditFormatException">The text was not written by <see cref="ToJson"/>.</exception>
    public static AuditHead FromJson(string json)
    {
        if (json.Length > MaxTextLength)
        {
            throw new AuditFormatException("the text is too long for a head of an audit log");
        }

        try
        {
            var members = JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { MaxDepth = 2, AllowDuplicateProperties = false })!.AsObject();
            var chain = AuditDigest.From(Convert.FromHexString(members["chain"]!.GetValue<string>()));
            return new AuditHead(
                members["cluster"]!.GetValue<string>(),
                members["hsm"]!.GetValue<string>(),
                members["reboot"]!.GetValue<uint>(),
                members["sequence"]!.GetValue<ulong>(),
                chain,
                AuditTime.FromMicroseconds(members["time"]!.GetValue<long>()),
                Convert.FromBase64String(members["signature"]!.GetValue<string>())
            );
        }
        catch (Exception e)
            when (e is JsonException or FormatException or InvalidOperationException or NullReferenceException or ArgumentException or OverflowException)
        {
            throw new AuditFormatException(
                "this is not a head of an audit log, which is a JSON object with cluster, hsm, reboot, sequence, time, chain and signature"
            );
        }
    }
}
