using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.RootsOfTrust.External;

namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>An HSM's root key, encrypted for a set of shares. root.json and the HSM's backups contain it.</summary>
internal sealed record ShareSlot(ShareSet Set, byte[] Envelope)
{
    /// <summary>Only in backups of an HSM with an external key. Releases that don't know it open the backup with the shares.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ExternalEnvelope? External { get; init; }

    public static ShareSlot Seal(ShareSet set, RootKey root, string hsm) => new(set, KeyEnvelope.Seal(set.PublicKey, Purpose(hsm), root.Bytes));

    /// <summary>Tests the combined shares on a throwaway key. A set with lost shares would lock everybody out.</summary>
    /// <exception cref="StateException">The shares are missing or wrong.</exception>
    public static void RequireWorking(ShareSet set, ReadOnlySpan<byte> combined, string hsm)
    {
        using var trial = RootKey.Generate(hsm);
        using var opened = Seal(set, trial, hsm).TryOpen(combined, hsm) ?? throw new StateException($"the shares of {set.Summary} were not given");
    }

    /// <summary>Reads the result of <see cref="Encode"/> from a backup.</summary>
    /// <exception cref="StateException">The bytes were changed.</exception>
    public static ShareSlot Decode(byte[] encoded)
    {
        try
        {
            var slot = JsonSerializer.Deserialize(encoded, RootJson.Default.ShareSlot);
            return slot is not null && slot.Set.FindProblem() is null ? slot : throw new JsonException();
        }
        catch (JsonException e)
        {
            throw new StateException("the backup is damaged: its description of the shares was changed. Use another copy", e);
        }
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, RootJson.Default.ShareSlot);

    /// <summary>Opens the root key with the combined shares. Returns null if they are wrong.</summary>
    public RootKey? TryOpen(ReadOnlySpan<byte> combined, string hsm)
    {
        if (combined.Length != Share.Size || !combined.ContainsAnyExcept((byte)0))
        {
            return null;
        }

        using var key = EvpKey.OpenEcPrivate(EcCurve.P384, combined, Set.PublicKey);
        return key.IsConsistent() && KeyEnvelope.TryOpen(key, Purpose(hsm), Envelope) is { } root ? new RootKey(root, hsm) : null;
    }

    private static string Purpose(string hsm) => $"root key of {hsm}";
}
