namespace Strongroom.Deployment.Clusters.KeyRules;

/// <summary>The facts that rules need about a secret or private key of a cluster, or about a KMS key. Null means that a fact is unknown.</summary>
/// <param name="Scope">The id of the key's cluster or account.</param>
/// <param name="Id">The key's reference (0x…), or the id of a KMS key.</param>
/// <param name="Name">The key's label, or the ARN of a KMS key.</param>
public sealed record KeyFacts(string Scope, string Id, string Name)
{
    /// <summary>The crypto user who owns the key. Null for a KMS key.</summary>
    public string? Owner { get; init; }

    /// <summary>For example "AES secret key", or the spec of a KMS key.</summary>
    public string? Kind { get; init; }

    /// <summary>When the key was created, imported or last rotated.</summary>
    public DateTimeOffset? MaterialSince { get; init; }

    /// <summary>Whether the key can leave the HSMs. For a KMS key: whether it was imported, because its owner then had it outside them.</summary>
    public bool? IsExtractable { get; init; }

    /// <summary>The number of approvals that the management of the key needs.</summary>
    public int? Approvals { get; init; }

    /// <summary>Whether this is a KMS key that is disabled or waits for its deletion. Such keys need no rotation.</summary>
    public bool IsRetired { get; init; }

    /// <summary>Why facts are unknown. Null if no request was refused.</summary>
    public string? Refusal { get; init; }
}
