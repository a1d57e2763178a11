using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Services;

namespace Strongroom.Aws.Serving;

/// <summary>Runs a call after its caller is identified. Checks the request against the model, then the caller's rights.</summary>
internal static class CheckedCall
{
    /// <exception cref="AwsException">The request is not valid, or the caller is not authorised.</exception>
    public static Task<JsonObject> AnswerAsync(
        IAwsApi api,
        ServiceOperation operation,
        ReadOnlySpan<byte> body,
        (Caller Caller, KnownIdentities Identities) who,
        CallOrigin origin,
        string requestId,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var input = JsonInput.Read(body, operation.Input);
        InputValidation.Check(input, operation.Input);
        var rights = new CallerRights(who.Identities, who.Caller, origin, now, api.Model.SigningName);
        var call = new AwsCall(operation.Name, input, who.Caller, origin.Region, requestId) { Rights = rights };
        api.AddConditions(call);
        foreach (var resource in api.ResourcesOf(call))
        {
            call.Rights.Require($"{api.Model.SigningName}:{operation.Name}", resource);
        }

        return api.AnswerAsync(call, cancel);
    }
}
