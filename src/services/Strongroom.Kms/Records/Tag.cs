namespace Strongroom.Kms.Records;

/// <summary>A name and a value that a customer gave to a key.</summary>
internal sealed record Tag(string Key, string Value);
