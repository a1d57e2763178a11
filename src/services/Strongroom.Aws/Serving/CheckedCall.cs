using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Requests;

namespace Strongroom.Aws.Serving;

/// <summary>Runs a call after its caller is identified. Checks the request against the model, then the caller's rights.</summary>
internal static class CheckedCall
{
    /// <summary>Runs a call whose input was parsed with the operation's shape. Clears the input's plaintext afterwards.</summary>
    /// <exception cref="AwsException">The request is not valid, or the caller is not authorised.</exception>
    public static async Task<JsonObject> AnswerAsync(
        IAwsApi api,
        ServiceOperation operation,
        JsonObject input,
        (Caller Caller, KnownIdentities Identities) who,
        CallOrigin origin,
        string requestId,
        DateTimeOffset now,
        CancellationToken cancel,
        ServedCall? served = null
    )
    {
        try
        {
            try
            {
                InputValidation.Check(input, operation.Input);
            }
            catch (AwsException invalid) when (api.LogsItself)
            {
                await api.LogInvalidAsync(Authorize(api, operation.Name, input, who, origin, requestId, now), invalid);
                throw;
            }

            var callToLog = api.LogsItself ? null : served; // Null if the API writes its own trail events.
            callToLog?.Parameters = TrailMembers.ToLoggable(input, operation.Input);
            if (!DelegatedCall.IsReadOnly(operation.Name))
            {
                callToLog?.BeginChange();
            }

            var output = await api.AnswerAsync(Authorize(api, operation.Name, input, who, origin, requestId, now), cancel);
            callToLog?.Response = TrailMembers.IdsIn(output);
            served?.IsLogged = api.LogsItself;
            return output;
        }
        finally
        {
            Plaintexts.Clear(input);
        }
    }

    /// <summary>Checks that the caller's own policies allow an operation.</summary>
    /// <exception cref="AwsException">They do not.</exception>
    public static AwsCall Authorize(
        IAwsApi api,
        string operation,
        JsonObject input,
        (Caller Caller, KnownIdentities Identities) who,
        CallOrigin origin,
        string requestId,
        DateTimeOffset now
    )
    {
        var rights = new CallerRights(who.Identities, who.Caller, origin, now, api.Model.SigningName);
        var call = new AwsCall(operation, input, who.Caller, origin.Region, requestId) { Rights = rights };
        api.AddConditions(call);
        foreach (var resource in api.ResourcesOf(call))
        {
            call.Rights.Require($"{api.Model.SigningName}:{operation}", resource);
        }

        return call;
    }
}
