using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Clusters;

/// <summary>The options that describe a root of trust. The HSM's own program checks them.</summary>
internal static class RootOfTrustOptions
{
    private static readonly Option<string?> ShareSet = new("--share-set")
    {
        Description = "for shares, tpm2, pkcs11 and kms: the folder that `shares create` wrote, or its share-set.json; if not given, the set that is in use",
        HelpName = "FOLDER",
    };
    private static readonly Option<string?> Tpm = new("--tpm")
    {
        Description = "for tpm2: the TPM; device:/dev/tpmrm0 unless another one is in use",
        HelpName = "TPM",
    };
    private static readonly Option<string?> Pcrs = new("--pcrs")
    {
        Description = "for tpm2: the PCRs that must not change, such as 0,7, or none; 7 unless others are in use",
        HelpName = "LIST",
    };
    private static readonly Option<string?> ExternalKey = new("--external-key")
    {
        Description = "for pkcs11: the PKCS#11 URI of an RSA key; for kms: a key's ARN (docs/operate/external-keys.md); if not given, the key that is in use",
        HelpName = "KEY",
        Validators = { result => Array.ForEach([.. result.Tokens.Select(token => FindPinError(token.Value)).OfType<string>()], result.AddError) },
    };
    private static readonly Option<string?> Variables = new("--external-key-env")
    {
        Description =
            "file with lines NAME=VALUE: the variables of the PKCS#11 module, or the KMS's endpoint and access key; if not given, the file that is in use",
        HelpName = "FILE",
    };

    /// <summary>The options that accompany --root-of-trust.</summary>
    public static Option[] Details => [ShareSet, Tpm, Pcrs, ExternalKey, Variables];

    /// <summary>Returns an error if the URI has a PIN, or null. Call this before logging or saving the URI.</summary>
    public static string? FindPinError(string key) =>
        key.Contains("pin-value", StringComparison.OrdinalIgnoreCase)
            ? "pin-value is not supported. Write the PIN into a file, and name it with pin-source."
            : null;

    public static Option<string?> CreateKindOption(string defaultDescription)
    {
        string[] accepted = [.. RootsOfTrust.All];
        return new Option<string?>("--root-of-trust")
        {
            Description = $"how the HSM is unsealed when it starts (docs/operate/roots-of-trust.md); if not given, {defaultDescription}",
            HelpName = string.Join('|', accepted),
        }.AcceptOnlyFromAmong(accepted);
    }

    /// <summary>Converts the user's options for the root of trust to arguments of strongroom-hsm.</summary>
    /// <remarks>An empty --share-set is dropped. An empty --external-key-env is passed on as it is.</remarks>
    public static string[] ToHsmArguments(ParseResult parsed) =>
        [
            .. parsed.GetValue(ShareSet) is "" ? [] : OptionWords.OfPath(parsed, ShareSet),
            .. OptionWords.Of(parsed, Tpm),
            .. OptionWords.Of(parsed, Pcrs),
            .. OptionWords.Of(parsed, ExternalKey),
            .. parsed.GetValue(Variables) is "" ? [Variables.Name, ""] : OptionWords.OfPath(parsed, Variables),
        ];
}
