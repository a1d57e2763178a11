using System.Diagnostics;

namespace Strongroom.Aws.Serving;

/// <summary>
/// One call as the metrics describe it. The server fills in the properties while it answers. All texts come from tables, so that clients can't create metrics
/// without limit, and none names a user or a key.
/// </summary>
/// <param name="api">kms, cloudhsm, sts, xks, vault or kmip; unknown until a server of several APIs knows</param>
public sealed class ServedCall(string api)
{
    /// <summary>The name of all APIs and operations that do not exist.</summary>
    public const string Unknown = "unknown";

    public string Api { get; set; } = api;

    public string Operation { get; set; } = Unknown;

    /// <summary>The error's code; null: none.</summary>
    public string? Error { get; set; }

    // By Stopwatch.
    internal long Began { get; } = Stopwatch.GetTimestamp();
}
