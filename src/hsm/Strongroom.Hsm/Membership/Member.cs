namespace Strongroom.Hsm.Membership;

/// <summary>An HSM of the cluster.</summary>
/// <param name="IdentityKey">The public key of its hardware identity, SubjectPublicKeyInfo.</param>
/// <param name="WrappingKey">Its public point on P-384. The keys of new epochs are encrypted for it.</param>
/// <param name="Admitted">When it joined the cluster.</param>
public sealed record Member(
    string Hsm,
    ReadOnlyMemory<byte> IdentityKey,
    ReadOnlyMemory<byte> WrappingKey,
    string Address,
    int Port,
    string Zone,
    DateTimeOffset Admitted
)
{
    // The record formats: 1 is the base format. 2 adds several HSMs, 3 records for the KMS, 4 epochs of key tokens whose keys are
    // not in the store, 5 key partners, 6 ordered messages about the deletion of KMS keys, 7 the rotation of keys, 8 shared
    // settings, 9 requests for approvals and former passwords, 10 the settings approve-rights, short-wrap-tags,
    // local-socket, strict-fips and require-fips-provider, and the end of all logins, 11 auditors and the settings
    // named-approvals and password-approvals.
    // Increase the number for each new record that released programs can't read.
    // Write that record only if MembershipRequests.WrittenForm has reached the number.
    private const int Newest = 11;

    /// <summary>
    /// The newest record format that this program can read. To test upgrades, a switch in the program's runtime configuration adds 1 to it.
    /// </summary>
    public static int NewestForm { get; } = AppContext.TryGetSwitch("Strongroom.NextRecordForm", out bool isNext) && isNext ? Newest + 1 : Newest;

    /// <summary>The newest record format that the HSM's program can read.</summary>
    public int RecordForm { get; init; } = NewestForm;

    /// <summary>The member that admitted it. The cluster's first HSM admitted itself.</summary>
    public string AdmittedBy { get; init; } = Hsm;

    /// <summary>The signature of that member over <see cref="Statement"/>, by its hardware identity.</summary>
    public ReadOnlyMemory<byte> Endorsement { get; init; }

    /// <summary>The wrapping key with which it was admitted, and which the endorsement covers. Empty if that is still <see cref="WrappingKey"/>.</summary>
    public ReadOnlyMemory<byte> FirstWrappingKey { get; init; }

    private ReadOnlyMemory<byte> EndorsedKey => FirstWrappingKey.IsEmpty ? WrappingKey : FirstWrappingKey;

    /// <summary>Returns this member with another wrapping key. Its endorsement stays valid.</summary>
    public Member WithWrappingKey(ReadOnlyMemory<byte> key) => this with { WrappingKey = key, FirstWrappingKey = EndorsedKey };

    /// <summary>Returns what the endorsement signs: this HSM's keys, but not its changeable address and zone.</summary>
    public byte[] Statement(string cluster) =>
        [.. "strongroom member v1\0"u8, .. System.Text.Encoding.ASCII.GetBytes($"{cluster}\0{Hsm}\0{AdmittedBy}\0"), .. IdentityKey.Span, .. EndorsedKey.Span];
}
