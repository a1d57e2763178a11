namespace Strongroom.Vault;

/// <param name="Data">null for an empty answer</param>
internal sealed record VaultAnswer(int Status, JsonObject? Data)
{
    public string? Warning { get; init; }
}
