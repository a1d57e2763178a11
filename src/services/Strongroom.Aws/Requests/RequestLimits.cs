namespace Strongroom.Aws.Requests;

/// <summary>Limits that protect the server's memory and time.</summary>
internal static class RequestLimits
{
    /// <summary>Maximum size of a body in bytes. The largest request of AWS's models, an attestation document in base64, needs 350,000.</summary>
    public const int Body = 512 * 1024;

    /// <summary>How much of a larger body is read, so that the client sees the refusal. If it sends more, the connection is closed.</summary>
    public const int ReadBody = 16 << 20;

    /// <summary>Memory for all incomplete bodies together, in bytes.</summary>
    public const int UnfinishedBodies = 32 << 20;

    /// <summary>How much data of a connection is received before its request is processed, in bytes. The headers must fit.</summary>
    public const int Unread = 64 * 1024;

    /// <summary>Maximum nesting depth of JSON and CBOR. The models' requests have at most 5 levels.</summary>
    public const int Depth = 16;

    /// <summary>Maximum number of values in a JSON or CBOR document. Even the shortest value takes about 100 bytes of memory.</summary>
    public const int Values = 10_000;

    /// <summary>Maximum number of simultaneous connections. At this limit, a new connection replaces the oldest idle one.</summary>
    public const int Connections = 10_240;

    /// <summary>Maximum size of all headers of a request together, in bytes. A session token can have 2,000.</summary>
    public const int Headers = 16 * 1024;

    public static readonly TimeSpan HeadersWithin = TimeSpan.FromSeconds(10);
}
