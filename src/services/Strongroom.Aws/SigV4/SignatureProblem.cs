namespace Strongroom.Aws.SigV4;

/// <summary>Why a request's signature is refused. Each protocol has its own error codes for these reasons.</summary>
internal enum SignatureProblem
{
    /// <summary>The request is not signed.</summary>
    Missing,

    /// <summary>A part of the signature's description is missing or malformed.</summary>
    Incomplete,

    /// <summary>The access key or its session token is unknown.</summary>
    UnknownKey,

    /// <summary>The session token has expired.</summary>
    ExpiredToken,

    /// <summary>The signature is for another request, time, region, service or secret key.</summary>
    Mismatch,
}
