namespace Strongroom.HsmHost.Trust;

/// <summary>The names and the parts of each type of root of trust.</summary>
internal static class RootOfTrustKinds
{
    private static readonly Dictionary<RootOfTrustKind, (string Name, Parts Parts)> Table = new()
    {
        [RootOfTrustKind.File] = ("file", Parts.None),
        [RootOfTrustKind.Passphrase] = ("passphrase", Parts.Passphrase),
        [RootOfTrustKind.Shares] = ("shares", Parts.Shares),
        [RootOfTrustKind.Tpm2] = ("tpm2", Parts.Tpm | Parts.Shares),
        [RootOfTrustKind.Tpm2AndPassphrase] = ("tpm2+passphrase", Parts.Tpm | Parts.Passphrase | Parts.Shares),
        [RootOfTrustKind.Pkcs11] = ("pkcs11", Parts.ExternalKey | Parts.Shares),
        [RootOfTrustKind.Kms] = ("kms", Parts.ExternalKey | Parts.Shares),
    };

    [Flags]
    private enum Parts
    {
        None = 0,
        Passphrase = 1,
        Shares = 2,
        Tpm = 4,
        ExternalKey = 8,
    }

    /// <summary>The types to which an HSM can change, for messages.</summary>
    public static string NamesWithoutFile => NamesOf(kind => kind != RootOfTrustKind.File);

    /// <summary>Lists two or more types, for messages.</summary>
    public static string NamesOf(Func<RootOfTrustKind, bool> isListed)
    {
        string[] names = [.. Table.Keys.Where(isListed).Order().Select(Name)];
        return $"{string.Join(", ", names[..^1])} or {names[^1]}";
    }

    /// <summary>Returns the type with this name, or null.</summary>
    public static RootOfTrustKind? Find(string name) =>
        Enum.GetValues<RootOfTrustKind>().Cast<RootOfTrustKind?>().FirstOrDefault(kind => kind!.Value.Name() == name);

    /// <summary>The name on the command line, in hsm.json and in `strongroom status`.</summary>
    public static string Name(this RootOfTrustKind kind) => Table[kind].Name;

    public static bool HasPassphrase(this RootOfTrustKind kind) => Table[kind].Parts.HasFlag(Parts.Passphrase);

    public static bool HasTpm(this RootOfTrustKind kind) => Table[kind].Parts.HasFlag(Parts.Tpm);

    public static bool HasExternalKey(this RootOfTrustKind kind) => Table[kind].Parts.HasFlag(Parts.ExternalKey);

    /// <summary>Whether shares open the HSM, at every start or for recovery.</summary>
    public static bool HasShares(this RootOfTrustKind kind) => Table[kind].Parts.HasFlag(Parts.Shares);

    public static bool HasRecoveryShares(this RootOfTrustKind kind) => kind.HasShares() && kind != RootOfTrustKind.Shares;

    /// <summary>Names the part that the recovery shares replace, for messages.</summary>
    public static string Unsealer(this RootOfTrustKind kind) => kind.HasTpm() ? "TPM" : "external key";
}
