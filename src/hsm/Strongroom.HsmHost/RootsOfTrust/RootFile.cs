using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Files;
using Strongroom.HsmHost.RootsOfTrust.External;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>
/// root.json: the encrypted root key of an HSM that has shares, or whose root of trust was changed. Everything is in one file, so
/// that a change is atomic. If the file exists, it is authoritative, and not "rootOfTrust" in hsm.json.
/// </summary>
/// <param name="Format">2 with an external key, otherwise 1.</param>
/// <param name="Shares">The root key, encrypted for a set of shares.</param>
/// <param name="Passphrase">The parameters with which a key is derived from the passphrase.</param>
/// <param name="SealedKey">The root key, encrypted under the secret of the TPM or external key, the passphrase's key, or a key that is derived from both.</param>
/// <param name="Tag">Authenticates the other fields under the root key. Otherwise, somebody could put in their own set of shares, and get the
/// root key at the next change.</param>
internal sealed record RootFile(int Format, string RootOfTrust, ShareSlot? Shares, TpmSlot? Tpm, byte[]? Passphrase, byte[]? SealedKey, byte[] Tag)
{
    public const string Item = "root.json";
    private const int MaxFileLength = 65536;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ExternalSlot? External { get; init; }

    [JsonIgnore]
    public RootOfTrustKind Kind => RootOfTrustKinds.Find(RootOfTrust)!.Value;

    private bool IsComplete =>
        RootOfTrustKinds.Find(RootOfTrust) is { } kind and not RootOfTrustKind.File
        && kind.HasShares() == (Shares is not null)
        && kind.HasTpm() == (Tpm is not null)
        && kind.HasPassphrase() == (Passphrase is not null)
        && kind.HasExternalKey() == (External is not null)
        && kind.HasExternalKey() == (Format == 2)
        && External?.Key.FindFault() is null
        && (kind == RootOfTrustKind.Shares) == (SealedKey is null)
        && Shares?.Set.FindProblem() is null
        && Tpm?.IsValid != false;

    /// <summary>Reads the file of a state directory. Returns null if there is none.</summary>
    /// <exception cref="StateException">The file is damaged.</exception>
    public static RootFile? Find(string directory)
    {
        var path = Path.Combine(directory, Item);
        try
        {
            if (!File.Exists(path))
            {
                return null;
            }

            var file = new FileInfo(path).Length > MaxFileLength ? null : SavedJson.Read(path, RootJson.Default.RootFile);
            if (file?.Passphrase is { } parameters)
            {
                _ = PasswordParameters.Parse(parameters); // Throws if they were changed.
            }

            return file switch
            {
                { Format: not (1 or 2) } => throw new StateException(
                    $"{path} has the format {file.Format}, which this program does not know. Install a newer release"
                ),
                { IsComplete: true } => file,
                _ => throw new JsonException("a part is missing or invalid"),
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or CryptoException)
        {
            throw new StateException($"{path} can't be read: {e.Message}", e);
        }
    }

    public RootFile SignedBy(RootKey root) => this with { Tag = root.Seal(BuildSignedText(), []) };

    public bool IsSignedBy(RootKey root)
    {
        // The tag is an encryption of nothing, with the signed text as its associated data.
        using var emptyPlaintext = root.TryOpen(BuildSignedText(), Tag);
        return emptyPlaintext is not null;
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, RootJson.Default.RootFile);

    // Returns the text that the tag authenticates. The fields are hashed, because libcrypto limits HKDF's info length.
    private string BuildSignedText()
    {
        var fields = string.Join('\n', RootOfTrust, Shares?.Set.Statement, Hex(Shares?.Envelope), Tpm?.Statement, Hex(Passphrase), Hex(SealedKey));
        fields += External is null ? "" : $"\n{External.Key.Name}\n{External.Key.VariablesFile}\n{Hex(External.Wrapped)}";
        var hash = new byte[DigestAlgorithm.Sha256.Size];
        Digest.Compute(DigestAlgorithm.Sha256, Encoding.UTF8.GetBytes(fields), hash);
        return $"{Item} {Hex(hash)}";

        static string Hex(byte[]? bytes) => Convert.ToHexString(bytes ?? []);
    }
}
