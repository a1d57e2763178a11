namespace Strongroom.Aws.SigV4;

/// <summary>Why a request's signature is refused. Each protocol has its own error codes for these reasons.</summary>
internal enum SignatureProblem
{
    Missing,

    /// <summary>A part of the signature's description is missing or malformed.</summary>
    Incomplete,

    /// <summary>The access key or its session token is unknown.</summary>
    UnknownKey,

    ExpiredToken,

    /// <summary>The signature is for another request, time, region, service or secret key.</summary>
    Mismatch,
}
