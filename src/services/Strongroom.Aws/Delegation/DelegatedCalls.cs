using Strongroom.Aws.Identities;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Serving;
using Strongroom.Aws.SigV4;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Delegation;

/// <summary>Runs the console's calls through the same checks as signed requests.</summary>
public static class DelegatedCalls
{
    /// <summary>Returns null if the user or role no longer exists.</summary>
    public static Caller? CallerOf(DelegatedCall call, IdentityRecord record)
    {
        if (call.SessionName is { } name)
        {
            var role = Array.Find(record.AllRoles(), candidate => candidate.Id == call.PrincipalId);
            return role is null ? null : RoleSessions.CallerOf(role, name) with { SessionBegan = call.Began };
        }

        var user = Array.Find(record.Users, candidate => candidate.Id == call.PrincipalId);
        return user is null ? null : user.ToCaller() with { SessionBegan = call.Began };
    }

    /// <summary>Runs a Call, or predicts a Forecast. For other kinds, only checks the permission, if any.</summary>
    /// <param name="api">The API to which the operation or the permission belongs.</param>
    public static async Task<DelegatedAnswer> RunAsync(
        DelegatedCall call,
        IAwsApi api,
        (Caller Caller, KnownIdentities Identities) who,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var requestId = RequestId.Next();
        try
        {
            if (!RegionName.IsValid(call.Region))
            {
                throw UnknownOperation(call);
            }

            var origin = new CallOrigin(call.Address, call.IsSecure, call.Region) { UserAgent = call.UserAgent, IsConsole = true };
            if (call.Kind == DelegatedKind.Forecast)
            {
                var rights = new CallerRights(who.Identities, who.Caller, origin, now, api.Model.SigningName);
                api.Forecast(new AwsCall(call.Operation, call.Input, who.Caller, call.Region, requestId) { Rights = rights });
                return new DelegatedAnswer([]);
            }

            if (call.Kind != DelegatedKind.Call)
            {
                if (call.Permission is { } permission)
                {
                    var action = permission.Split(':')[^1]; // A permission is SERVICE:ACTION.
                    CheckedCall.Authorize(api, action, call.Input, who, origin, requestId, now);
                }

                return new DelegatedAnswer([], Request: requestId);
            }

            var operation = api.Model.Operations.GetValueOrDefault(call.Operation) ?? throw UnknownOperation(call);
            var input = JsonInput.Read(JsonText.Bytes(call.Input), operation.Input);
            var output = await CheckedCall.AnswerAsync(api, operation, input, who, origin, requestId, now, cancel);
            return new DelegatedAnswer(output, Request: requestId);
        }
        catch (AwsException refusal)
        {
            return new DelegatedAnswer(Output: null, refusal.Code, refusal.Message, requestId);
        }
    }

    private static AwsException UnknownOperation(DelegatedCall call) =>
        new("UnknownOperationException", $"There is no operation {call.Api}:{call.Operation} in the region {call.Region}.");
}
