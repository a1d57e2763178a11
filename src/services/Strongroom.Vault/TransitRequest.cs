namespace Strongroom.Vault;

/// <summary>The parameters of one kind of request to Vault's transit engine.</summary>
/// <remarks>Unsupported ones that affect a key's use or storage are refused, so no client relies on them.</remarks>
/// <param name="Used">parameters that have an effect</param>
/// <param name="Refused">other parameters that Vault knows; they are refused</param>
internal sealed record TransitRequest(string[] Used, string[] Refused)
{
    public const string KeyVersion = "key_version";
    private const string Type = "type";

    public static TransitRequest CreateKey { get; } =
        new(
            ["derived", RotationPeriod.Name],
            [
                "convergent_encryption",
                "exportable",
                "allow_plaintext_backup",
                "key_size",
                "context",
                "managed_key_name",
                "managed_key_id",
                "parameter_set",
                "hybrid_key_type_pqc",
                "hybrid_key_type_ec",
            ]
        );

    public static TransitRequest Rotate { get; } = new([], ["managed_key_name", "managed_key_id"]);

    public static TransitRequest Configure { get; } = new([RotationPeriod.Name], ["deletion_allowed", "exportable", "allow_plaintext_backup"]);

    public static TransitRequest DataKey { get; } = new(["bits", "context", "associated_data", KeyVersion], ["nonce"]);

    public static TransitRequest Encrypt { get; } = new(["plaintext", "context", "associated_data", KeyVersion, Type], ["nonce", "convergent_encryption"]);

    public static TransitRequest Decrypt { get; } = new(["ciphertext", "context", "associated_data"], ["nonce"]);

    public static TransitRequest Signing { get; } = new(["input", "signature"], ["context", "signature_context", "hmac", "cmac"]);

    public static TransitRequest Rewrap { get; } = new(["ciphertext", "context", "associated_data", KeyVersion], ["nonce"]);

    /// <summary>Checks the parameters outside the items of a batch.</summary>
    /// <exception cref="VaultRefusal">A parameter is not supported here, or belongs into each item of the batch.</exception>
    public void CheckBatch(JsonObject request)
    {
        Check(request);
        if (Used.FirstOrDefault(name => name != Type && request.IsSet(name)) is { } misplaced)
        {
            throw Parameters.Invalid($"{misplaced} has no effect outside batch_input: put it into each item of the batch");
        }
    }

    /// <exception cref="VaultRefusal">A parameter is not supported here.</exception>
    public void Check(JsonObject request)
    {
        if (Array.Find(Refused, request.IsSet) is { } refused)
        {
            throw Parameters.Invalid($"{refused} is not supported here");
        }

        if (Used.Contains(Type) && request.Text(Type) is { Length: > 0 } type && type != TransitEngine.KeyType)
        {
            throw Parameters.Invalid($"keys for encryption have the type {TransitEngine.KeyType} here");
        }
    }
}
