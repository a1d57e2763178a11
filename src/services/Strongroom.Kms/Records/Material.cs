using System.Text.Json.Serialization;

namespace Strongroom.Kms.Records;

/// <summary>Key material that a key uses or has used. Data that was encrypted before a rotation still needs the old material.</summary>
/// <param name="Id">The material's id: 64 hexadecimal digits. The HSMs set it, or the KMS for a key in a customer's cluster.</param>
/// <param name="Token">The key, sealed by the HSMs, or the label of a key in a customer's cluster. Empty if imported material was
/// deleted or has expired.</param>
/// <param name="PublicKey">The SubjectPublicKeyInfo; empty for a secret key.</param>
internal sealed record Material(string Id, byte[] Token, byte[] PublicKey)
{
    /// <summary>Whether the material waits for the next rotation. Until then it is not used. Afterwards it encrypts.</summary>
    public bool IsPending { get; init; }

    /// <summary>The time when this material replaced the one before; null for the first material.</summary>
    public DateTimeOffset? Rotated { get; init; }

    /// <summary>Whether somebody requested that rotation. Otherwise it was scheduled.</summary>
    public bool IsOnDemand { get; init; }

    /// <summary>The time when imported material expires; null if it does not expire.</summary>
    public DateTimeOffset? ValidTo { get; init; }

    /// <summary>The customer's description of imported material.</summary>
    public string? Description { get; init; }

    [JsonIgnore]
    public bool HasToken => Token.Length > 0;
}
