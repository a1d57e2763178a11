using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Files;

namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>
/// The public description of a set of shares: share-set.json. The shares split a P-384 private key, and HSMs encrypt their root keys for its
/// public key. So one set can unseal many HSMs, and a new HSM needs no holder until it is unsealed.
/// </summary>
/// <param name="Format">1.</param>
/// <param name="Id">The first 8 bytes of the SHA-256 of the public key, in hexadecimal. Each share contains it.</param>
/// <param name="PublicKey">The uncompressed point.</param>
/// <param name="Holders">The holder at index i has the share with the number i + 1.</param>
internal sealed record ShareSet(int Format, string Id, int Threshold, byte[] PublicKey, ShareHolder[] Holders)
{
    public const string FileName = "share-set.json";
    public const int MaxHolders = 32;
    private const int MaxFileLength = 16384;

    [JsonIgnore]
    public string Summary => $"set {Id} ({Threshold} of {Holders.Length})";

    /// <summary>All fields in a fixed form, for comparison and authentication.</summary>
    [JsonIgnore]
    public string Statement =>
        $"{Threshold} {Convert.ToHexString(PublicKey)} {string.Join(' ', Holders.Select(holder => $"{holder.Name}:{Convert.ToHexString(holder.Fingerprint)}"))}";

    /// <summary>Generates a set and its shares. The caller must dispose the shares.</summary>
    public static (ShareSet Set, Share[] Shares) Generate(IReadOnlyList<string> holders, int threshold)
    {
        using var key = EvpKey.GenerateEc(EcCurve.P384);
        using var secret = key.ReadNumber("priv", Share.Size);
        var point = key.ReadPoint();
        var id = ComputeId(point);
        var values = Shamir.Split(secret, threshold, holders.Count);
        Share[] shares = [.. values.Select((value, index) => new Share(id, number: index + 1, value))];
        var shareHolders = holders.Zip(shares, (name, share) => new ShareHolder(name, share.Fingerprint()));
        return (new ShareSet(Format: 1, id, threshold, point, [.. shareHolders]), shares);
    }

    /// <summary>Reads share-set.json. The path can also name its folder.</summary>
    /// <exception cref="StateException">The file is missing or invalid.</exception>
    public static ShareSet Read(string path)
    {
        path = Directory.Exists(path) ? Path.Combine(path, FileName) : path;
        try
        {
            if (new FileInfo(path).Length > MaxFileLength)
            {
                throw new StateException($"{path} is not a {FileName}: it has more than {MaxFileLength} bytes");
            }

            return Parse(SavedText.ReadFile(path), path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{path}: {e.Message}", e);
        }
    }

    /// <exception cref="StateException">The text is not a valid set.</exception>
    public static ShareSet Parse(string text, string source)
    {
        try
        {
            var set = SavedJson.Parse(text, RootJson.Default.ShareSet) ?? throw new JsonException("it is empty");
            return set.FindProblem() is { } cause ? throw new JsonException(cause) : set;
        }
        catch (JsonException e)
        {
            throw new StateException($"{source} is not the {FileName} that `strongroom shares create` wrote: {e.Message}", e);
        }
    }

    /// <summary>Returns why this set is not valid, or null if it is.</summary>
    public string? FindProblem() =>
        this switch
        {
            { Format: not 1 } => $"this program does not know the format {Format}",
            _ when Id != ComputeId(PublicKey) || !IsOnCurve() => "its public key was changed",
            _ when Threshold < 1 || Threshold > Holders.Length || Holders.Length > MaxHolders => "its threshold does not fit its holders",
            _ when Holders.Any(holder => holder is not { Fingerprint.Length: 32 } || !ShareHolder.IsName(holder.Name)) => "a holder was changed",
            _ => null,
        };

    public string ToJson() => JsonSerializer.Serialize(this, RootJson.Default.ShareSet) + "\n";

    /// <exception cref="ShareException">The share does not belong to this set.</exception>
    public ShareHolder RequireHolder(Share share)
    {
        if (share.Set != Id)
        {
            throw new ShareException($"this share belongs to set {share.Set}, but shares of {Summary} are needed");
        }

        if (Holders.ElementAtOrDefault(share.Number - 1) is { } holder && CryptographicOperations.FixedTimeEquals(holder.Fingerprint, share.Fingerprint()))
        {
            return holder;
        }

        throw new ShareException($"this is not share {share.Number} of set {Id}: it was changed. Use the original, or another holder's share");
    }

    private static string ComputeId(byte[] point) => Convert.ToHexStringLower(SHA256.HashData(point).AsSpan(0, Share.SetSize));

    private bool IsOnCurve()
    {
        if (PublicKey.Length != EcCurve.P384.PointSize || !EvpKey.TryOpenEcPublic(EcCurve.P384, PublicKey, out var key))
        {
            return false;
        }

        key.Dispose();
        return true;
    }
}
