using System.Diagnostics;
using System.Text.Json.Nodes;
using Strongroom.Aws.Logging;
using Strongroom.Aws.SigV4;
using Strongroom.Trail;

namespace Strongroom.Aws.Serving;

/// <summary>
/// One call as the metrics and the trail describe it. The server fills in the properties while it answers. API, operation and error come from tables,
/// so that clients can't create metrics without limit.
/// </summary>
/// <param name="api">kms, cloudhsm, sts, iam, xks, vault or kmip; unknown until a server of several APIs knows</param>
public sealed class ServedCall(string api)
{
    /// <summary>The name of all APIs and operations that do not exist.</summary>
    public const string Unknown = "unknown";

    public string Api { get; set; } = api;

    public string Operation { get; set; } = Unknown;

    /// <summary>The error's code; null: none.</summary>
    public string? Error { get; set; }

    public string? Message { get; set; }

    /// <summary>Null until the caller has proved its identity.</summary>
    public Caller? Caller { get; set; }

    /// <summary>The ARN of a caller in AWS, on whose behalf AWS KMS calls.</summary>
    public string? Principal { get; set; }

    /// <summary>The access key that the request names, if there is no <see cref="Caller"/>.</summary>
    public string? AccessKeyId { get; set; }

    public CallOrigin Origin { get; set; }

    public string? RequestId { get; set; }

    /// <summary>The members of the request for the log. They contain no secret.</summary>
    public JsonObject? Parameters { get; set; }

    /// <summary>The members of the answer for the log. They contain no secret.</summary>
    public JsonObject? Response { get; set; }

    /// <summary>Whether the log needs no further event for this call.</summary>
    public bool IsLogged { get; set; }

    internal LoggedWebIdentity? WebIdentity { get; set; }

    internal bool IsChange { get; private set; }

    /// <summary>Null if the server keeps no log.</summary>
    internal CallLog? Log { get; init; }

    internal TrailPlace? Place { get; set; }

    /// <summary>Reserves room in the log. Call this before a call changes something or issues credentials.</summary>
    /// <exception cref="AwsException">The log can't be written, so the change must not begin.</exception>
    public void BeginChange()
    {
        IsChange = true;
        try
        {
            Log?.Reserve(this);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw new AwsException(AwsException.Unavailable, $"The trail can't be written: {failed.Message}");
        }
    }

    internal void SetCaller(Authentication.Authenticated who)
    {
        Caller = who.Caller;
        Origin = Origin with { Region = who.Region };
    }

    internal void RecordRefusal(string code, Exception refusal)
    {
        Error = code;
        Message = refusal switch
        {
            SignatureException signature => signature.Summary,
            Sts.StsException { Logged: { } logged } => logged,
            _ => refusal.Message,
        };
        IsLogged = refusal is AwsException { IsLogged: true };
    }

    internal long Began { get; } = Stopwatch.GetTimestamp();
}
