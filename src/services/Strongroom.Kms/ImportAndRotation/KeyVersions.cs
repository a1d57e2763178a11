using Strongroom.Kms.CryptoOperations;

namespace Strongroom.Kms.ImportAndRotation;

/// <summary>A version is the position of a material in its key's record. Rotation only appends materials, so the numbers never change.</summary>
public sealed class KeyVersions : IKeyVersions
{
    // Replaced each time the KMS opens its records. Null before the first time.
    private volatile KmsState? _state;

    public IReadOnlyList<DateTimeOffset> DatesOf(string region, string keyId) =>
        Find(region, keyId) is { } key ? [.. key.Materials.Where(material => !material.IsPending).Select(material => material.Rotated ?? key.Created)] : [];

    public int? RotationDaysOf(string region, string keyId) => Find(region, keyId)?.RotationDays;

    public int? VersionOf(string region, ReadOnlySpan<byte> ciphertext)
    {
        if (CiphertextName.Read(ciphertext) is not { } name || Find(region, name.Key) is not { } key)
        {
            return null;
        }

        var index = Array.FindIndex(key.Materials, material => material.Id == name.Material);
        return index >= 0 ? index + 1 : null;
    }

    internal void UseState(KmsState state) => _state = state;

    private KeyRecord? Find(string region, string keyId) => _state?.Key(new KeyName(region, keyId))?.Record;
}
