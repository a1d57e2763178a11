namespace Strongroom.Vault;

/// <param name="Data">null for an empty answer</param>
internal sealed record VaultAnswer(int Status, JsonObject? Data)
{
    /// <summary>A warning for the client, in addition to the data.</summary>
    public string? Warning { get; init; }
}
