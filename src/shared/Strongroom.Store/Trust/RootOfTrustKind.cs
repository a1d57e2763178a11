using System.Text.Json.Serialization;

namespace Strongroom.Store.Trust;

/// <summary>The types of roots of trust, which unseal an HSM when it starts. The HSM and all commands use this list.</summary>
/// <remarks>The types from <see cref="Pkcs11"/> on are external keys. To add one, append it, and give it a class in Strongroom.Devices.</remarks>
public enum RootOfTrustKind
{
    /// <summary>A key in a file beside the data. Only for development: a copy of the directory reveals all.</summary>
    File,

    /// <summary>A passphrase, which a person enters at every start.</summary>
    Passphrase,

    /// <summary>Key shares, which m of n people enter at every start.</summary>
    Shares,

    /// <summary>The machine's TPM 2.0. Recovery shares open the HSM if the TPM does not.</summary>
    Tpm2,

    /// <summary>The TPM together with a passphrase. Recovery shares replace both.</summary>
    [JsonStringEnumMemberName("tpm2+passphrase")]
    Tpm2AndPassphrase,

    /// <summary>An RSA key in a PKCS#11 device. Recovery shares replace it.</summary>
    Pkcs11,

    /// <summary>A key in another KMS. Recovery shares replace it.</summary>
    Kms,
}
