namespace Strongroom.Aws.SigV4;

/// <summary>A request's signature does not prove who sent the request. The messages are AWS's.</summary>
internal sealed class SignatureException(SignatureProblem problem, string message) : Exception(message)
{
    public SignatureProblem Problem { get; } = problem;

    /// <summary>The cause for a log. The whole message repeats the request's headers, with any session token or misplaced secret.</summary>
    public string Summary => Problem == SignatureProblem.Incomplete ? "The parameters of the signature are malformed." : Message.Split('\n')[0];

    public static SignatureException Mismatch { get; } =
        new(
            SignatureProblem.Mismatch,
            "The request signature we calculated does not match the signature you provided. Check your AWS Secret Access Key and signing method. Consult the service documentation for details."
        );
}
