namespace Strongroom.Aws.Signatures;

/// <summary>A request's signature does not prove who sent the request. The messages are AWS's.</summary>
internal sealed class SignatureException(SignatureProblem problem, string message) : Exception(message)
{
    public SignatureProblem Problem { get; } = problem;

    public static SignatureException Mismatch { get; } =
        new(
            SignatureProblem.Mismatch,
            "The request signature we calculated does not match the signature you provided. Check your AWS Secret Access Key and signing method. Consult the service documentation for details."
        );
}
