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
    // Increase the number for each new record or setting that 0.11.0 can't read.
    // Write that record only if MembershipView.WrittenForm has reached the number.
    private const int Newest = 11;

    /// <summary>
    /// The newest record format that this program can read. To test upgrades, a switch in the program's runtime configuration adds 1 to it.
    /// </summary>
    public static int NewestForm { get; } = AppContext.TryGetSwitch("Strongroom.NextRecordForm", out bool isNext) && isNext ? Newest + 1 : Newest;

    /// <summary>The newest record format that the HSM's program could read at its last start.</summary>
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
