using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Terminal;

/// <summary>The text for a refusal by the HSM: CloudHSM's text where users' scripts may search for it, otherwise the HSM's own text.</summary>
internal static class RefusalText
{
    // These are complete messages of CloudHSM. If the HSM adds more text after them, Detail returns it for standard error.
    private static readonly string[] CloudHsmSentences =
    [
        "Invalid quorum value provided.",
        "Maximum number of certificates registered.",
        "Failed to set the mtls enforcement. Current connection must be mtls to set this enforcement.",
    ];

    public static string Of(HsmRefusedException refused) =>
        refused.Rv switch
        {
            Ckr.SignatureInvalid or Ckr.SignatureLenRange => "Signature verification failed",

            // "Quorum Failed" and similar messages: CloudHSM prints only this. Detail returns the text after the colon for standard error.
            Ckr.FunctionRejected => refused.Cause.Split(": ", 2)[0],
            _ => Sentence(refused) ?? refused.Cause,
        };

    /// <summary>Returns further details to print on standard error, or null.</summary>
    public static string? Detail(HsmRefusedException refused) =>
        refused.Rv == Ckr.FunctionRejected
            ? refused.Cause.Split(": ", 2) is [_, var detail]
                ? detail
                : null
            : Sentence(refused) is { } sentence && refused.Cause.Length > sentence.Length
                ? refused.Cause[sentence.Length..].TrimStart()
                : null;

    private static string? Sentence(HsmRefusedException refused) =>
        CloudHsmSentences.FirstOrDefault(sentence => refused.Cause.StartsWith(sentence, StringComparison.Ordinal));
}
