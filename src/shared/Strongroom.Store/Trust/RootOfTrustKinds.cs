using System.Text.Json;

namespace Strongroom.Store.Trust;

/// <summary>The names and the parts of each type of root of trust.</summary>
public static class RootOfTrustKinds
{
    /// <summary>The types to which an HSM can change, for messages.</summary>
    public static string NamesWithoutFile => NamesOf(kind => kind != RootOfTrustKind.File);

    /// <summary>Lists two or more types, for messages.</summary>
    public static string NamesOf(Func<RootOfTrustKind, bool> isListed)
    {
        string[] names = [.. Enum.GetValues<RootOfTrustKind>().Where(isListed).Select(Name)];
        return $"{string.Join(", ", names[..^1])} or {names[^1]}";
    }

    /// <summary>Returns the type with this name, or null.</summary>
    public static RootOfTrustKind? Find(string? name) =>
        Enum.GetValues<RootOfTrustKind>().Where(kind => kind.Name() == name).Cast<RootOfTrustKind?>().FirstOrDefault();

    /// <summary>The name on the command line, in hsm.json and in `strongroom status`.</summary>
    public static string Name(this RootOfTrustKind kind) =>
        kind == RootOfTrustKind.Tpm2AndPassphrase ? "tpm2+passphrase" : JsonNamingPolicy.CamelCase.ConvertName(kind.ToString());

    public static bool HasPassphrase(this RootOfTrustKind kind) => kind is RootOfTrustKind.Passphrase or RootOfTrustKind.Tpm2AndPassphrase;

    public static bool HasTpm(this RootOfTrustKind kind) => kind is RootOfTrustKind.Tpm2 or RootOfTrustKind.Tpm2AndPassphrase;

    public static bool HasExternalKey(this RootOfTrustKind kind) => kind >= RootOfTrustKind.Pkcs11;

    /// <summary>Whether shares open the HSM, at every start or for recovery.</summary>
    public static bool HasShares(this RootOfTrustKind kind) => kind is not (RootOfTrustKind.File or RootOfTrustKind.Passphrase);

    public static bool HasRecoveryShares(this RootOfTrustKind kind) => kind.HasShares() && kind != RootOfTrustKind.Shares;

    /// <summary>Names the part that the recovery shares replace, for messages.</summary>
    public static string UnsealerName(this RootOfTrustKind kind) => kind.HasTpm() ? "TPM" : "external key";
}
