namespace Strongroom.Vault;

/// <summary>The answer to a client.</summary>
/// <param name="Data">null for an empty answer</param>
internal sealed record VaultAnswer(int Status, JsonObject? Data)
{
    /// <summary>A warning for the client, in addition to the data.</summary>
    public string? Warning { get; init; }
}
