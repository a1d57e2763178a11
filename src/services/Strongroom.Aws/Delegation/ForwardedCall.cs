using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Requests;
using Strongroom.Aws.SigV4;

namespace Strongroom.Aws.Delegation;

/// <summary>An authorised call that the servers pass to a process with more rights. That process believes who the caller is, but checks the input again.</summary>
public sealed record ForwardedCall(string Operation, JsonObject Input, Caller Caller, CallOrigin Origin, string RequestId)
{
    public static ForwardedCall Of(AwsCall call) =>
        new(call.Operation, call.Input, call.Caller, call.Rights.Origin ?? new(Address: "", IsSecure: false, call.Region), call.RequestId);

    /// <summary>Returns the call without validating its input. Use the input only to compare or search.</summary>
    /// <param name="service">The prefix of the API's actions.</param>
    /// <exception cref="AwsException">The region or the account is not valid.</exception>
    public AwsCall ToCall(string service, KnownIdentities identities, DateTimeOffset now) =>
        RegionName.IsValid(Origin.Region) && Caller.AccountId is { } account && IdentityChanges.IsAccount(account)
            ? new AwsCall(Operation, Input, Caller, Origin.Region, RequestId) { Rights = new CallerRights(identities, Caller, Origin, now, service) }
            : throw new AwsException("ValidationException", "The call's region or account is not valid.");

    /// <exception cref="AwsException">The call is not valid.</exception>
    public AwsCall ToCheckedCall(ServiceModel model, KnownIdentities identities, DateTimeOffset now)
    {
        var operation = model.Operations.GetValueOrDefault(Operation) ?? throw new AwsException("UnknownOperationException", "There is no such operation.");
        var input = JsonInput.Read(JsonText.Bytes(Input), operation.Input);
        InputValidation.Check(input, operation.Input);
        return (this with { Input = input }).ToCall(model.SigningName, identities, now);
    }
}
