namespace Strongroom.Tls;

public sealed record TlsOptions
{
    /// <summary>The default of <see cref="OffersOnlyApproved"/>. A process sets it before it serves.</summary>
    public static bool IsFipsMode { get; set; }

    /// <summary>Whether to offer only AES and the curves of NIST (SP 800-52 r2).</summary>
    public bool OffersOnlyApproved { get; init; } = IsFipsMode;

    public bool AllowsTls12 { get; init; }

    /// <summary>Whether clients get session tickets. A resumed session skips the check of the client's certificate.</summary>
    public bool AllowsResumption { get; init; }

    /// <summary>The name for ALPN. A client that offers only other names is refused.</summary>
    public string? Protocol { get; init; }

    /// <summary>
    /// Makes every handshake require a client certificate. It gets the certificates in DER, with the client's own first. It returns why
    /// the client is refused, or null to accept it. Without it, a session's owner must check <see cref="TlsSession.UncheckedClientCertificates"/>.
    /// </summary>
    public Func<IReadOnlyList<byte[]>, string?>? RefuseClient { get; init; }

    /// <summary>
    /// After this many records in both directions together, a session of TLS 1.3 renews the keys of both directions. RFC 8446 5.5 allows
    /// about 24 million records for one key of AES-GCM.
    /// </summary>
    public long RecordsPerKey { get; init; } = 1 << 22;
}
