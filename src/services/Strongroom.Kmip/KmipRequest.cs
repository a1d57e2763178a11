using System.Security.Cryptography;

namespace Strongroom.Kmip;

/// <summary>One item of a batch.</summary>
/// <param name="Room">The bytes that are left for the response.</param>
public sealed record KmipRequest(Operation Operation, int Version, Ttlv Payload, KmipPeer Peer, KmipBatch Batch, int Room)
{
    // Two identifiers, and the fields around a payload.
    private const int MaxChangeResponseSize = 256;

    /// <summary>Why the message around this item is refused. Such a request is only logged.</summary>
    public AwsException? Fault { get; init; }

    /// <summary>The object that the request names, or else that of the batch's previous item.</summary>
    public string Id => Batch.ResolveId(Payload.Find(KmipTag.UniqueIdentifier, Version < 20 ? ItemType.TextString : null));

    /// <summary>Refuses an invalid request, and a change whose response might exceed the size limit.</summary>
    public void Check()
    {
        if (Fault is not null)
        {
            throw Fault;
        }

        Operations.Check(Operation, Version, Payload);
        RequireRoom(Operations.IsReadOnly(Operation) ? 0 : MaxChangeResponseSize);
    }

    public void RequireRoom(int size)
    {
        if (size > Room)
        {
            throw Refusals.Of(Reason.ResponseTooLarge, "The response is too large.");
        }
    }
}

/// <summary>The other end of a connection.</summary>
/// <param name="Fingerprint">SHA-256 of the certificate whose key the client has.</param>
public sealed record KmipPeer(string Fingerprint, string Address) : IDisposable
{
    /// <summary>Whether the certificate is no longer accepted. Then the connection ends.</summary>
    internal bool IsRefused { get; set; }

    /// <summary>The encryption or decryption whose next part is awaited.</summary>
    internal CipherInParts? Cipher { get; set; }

    public void Dispose() => EndCipher();

    internal void EndCipher()
    {
        Cipher?.Dispose();
        Cipher = null;
    }

    public static string FingerprintOf(ReadOnlySpan<byte> certificate) => Convert.ToHexStringLower(SHA256.HashData(certificate));
}
