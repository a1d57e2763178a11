using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws;

/// <summary>Calls an API on behalf of a user whose client has proved its identity without AWS's signature. All further checks are the same.</summary>
public sealed class UserCalls(IdentityStore identities, IAwsApi api, TimeProvider time)
{
    /// <param name="userId">The user's unique id, AIDA…</param>
    /// <param name="input">The input as a client would send it.</param>
    /// <exception cref="AwsException">The user no longer exists, the request is not valid, or it is refused.</exception>
    public Task<JsonObject> AskAsync(string userId, string operation, JsonObject input, CallOrigin origin, CancellationToken cancel)
    {
        var knownIdentities = identities.Read();
        var user = RequireUser(knownIdentities, userId);
        var operationModel = api.Model.Operations[operation];
        var parsed = JsonInput.Read(JsonText.Bytes(input), operationModel.Input);
        var signer = (user.ToCaller(), knownIdentities);
        return CheckedCall.AnswerAsync(api, operationModel, parsed, signer, origin, RequestId.Next(), time.GetUtcNow(), cancel);
    }

    /// <summary>Ensures that the users' records are new enough. Call this before a client is authenticated.</summary>
    public ValueTask FollowAsync(CancellationToken cancel) => identities.Records.FollowAsync(needsKms: true, cancel);

    /// <summary>Builds a call with the caller's rights, for another protocol. Authorises nothing.</summary>
    public AwsCall CreateCall(Caller caller, string operation, JsonObject input, CallOrigin origin) =>
        new(operation, input, caller, origin.Region, RequestId.Next())
        {
            Rights = new CallerRights(identities.Read(), caller, origin, time.GetUtcNow(), api.Model.SigningName),
        };

    /// <summary>Returns null if the user no longer exists.</summary>
    public Caller? FindCaller(string userId) => Array.Find(identities.Read().Record.Users, user => user.Id == userId)?.ToCaller();

    /// <exception cref="AwsException">The user no longer exists.</exception>
    public string AccountOf(string userId) => RequireUser(identities.Read(), userId).Account;

    private static User RequireUser(KnownIdentities current, string userId) =>
        Array.Find(current.Record.Users, user => user.Id == userId)
        ?? throw new AwsException("AccessDeniedException", "The user of this token no longer exists.");
}
