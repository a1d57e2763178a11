namespace Strongroom.KeyFiles;

/// <summary>An entry of a keystore. A private key may still be encrypted.</summary>
internal sealed record StoredEntry(string Kind, string? Alias, ReadOnlyMemory<byte> Der)
{
    public const string PrivateKey = "private key";
    public const string Certificate = "certificate";
    public const string SecretKey = "secret key";
}
