using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Terminal;

/// <summary>The text for a refusal by the HSM: CloudHSM's text where users' scripts may search for it, otherwise the HSM's own text.</summary>
internal static class RefusalText
{
    public static string Of(HsmRefusedException refused) =>
        refused.Rv is Ckr.SignatureInvalid or Ckr.SignatureLenRange ? "Signature verification failed" : HsmCauses.Split(refused.Rv, refused.Cause).Headline;

    /// <summary>Returns further details to print on standard error, or null.</summary>
    public static string? Detail(HsmRefusedException refused) => HsmCauses.Split(refused.Rv, refused.Cause).Detail;
}
