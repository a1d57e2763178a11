using System.Text.Json.Nodes;

namespace Strongroom.Aws;

/// <summary>A request that is signed, authorised, and valid according to the API's model.</summary>
/// <param name="Input">The request's members. Contains only members of the model, and none is null.</param>
/// <param name="Region">The signature's region. It has the form of an AWS region, so it can name a folder.</param>
/// <param name="RequestId">The client gets this id with the response.</param>
public sealed record AwsCall(string Operation, JsonObject Input, Caller Caller, string Region, string RequestId)
{
    /// <summary>What the caller's own policies allow. Needed by APIs whose resources have policies too.</summary>
    public CallerRights Rights
    {
        get => field ??= CallerRights.None;
        init;
    }

    /// <summary>
    /// Checks proof that the request contains, such as an attestation document. Called after the caller is authorised. Null if there is
    /// nothing to check.
    /// </summary>
    public Action? Proof { get; init; }

    /// <summary>ARNs of the resources that the request concerns, for an API's trail.</summary>
    public IList<string> Resources { get; } = [];

    public void AddResource(string arn)
    {
        if (!Resources.Contains(arn))
        {
            Resources.Add(arn);
        }
    }
}
