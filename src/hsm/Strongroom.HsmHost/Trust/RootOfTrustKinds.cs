namespace Strongroom.HsmHost.Trust;

/// <summary>The names and the parts of each type of root of trust.</summary>
internal static class RootOfTrustKinds
{
    /// <summary>All names, for messages.</summary>
    public const string Names = "file, passphrase, shares, tpm2 or tpm2+passphrase";

    /// <summary>Returns the type with this name, or null.</summary>
    public static RootOfTrustKind? Find(string name) =>
        Enum.GetValues<RootOfTrustKind>().Cast<RootOfTrustKind?>().FirstOrDefault(kind => kind!.Value.Name() == name);

    /// <summary>The name on the command line, in hsm.json and in `strongroom status`.</summary>
    public static string Name(this RootOfTrustKind kind) =>
        kind switch
        {
            RootOfTrustKind.File => "file",
            RootOfTrustKind.Passphrase => "passphrase",
            RootOfTrustKind.Shares => "shares",
            RootOfTrustKind.Tpm2 => "tpm2",
            RootOfTrustKind.Tpm2AndPassphrase => "tpm2+passphrase",
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

    public static bool HasPassphrase(this RootOfTrustKind kind) => kind is RootOfTrustKind.Passphrase or RootOfTrustKind.Tpm2AndPassphrase;

    public static bool HasTpm(this RootOfTrustKind kind) => kind is RootOfTrustKind.Tpm2 or RootOfTrustKind.Tpm2AndPassphrase;

    /// <summary>Whether shares open the HSM. With a TPM, they are its recovery shares.</summary>
    public static bool HasShares(this RootOfTrustKind kind) => kind is RootOfTrustKind.Shares || kind.HasTpm();
}
