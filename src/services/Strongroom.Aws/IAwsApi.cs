using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws;

/// <summary>An AWS-style API: its model, and the implementation of its operations.</summary>
public interface IAwsApi
{
    ServiceModel Model { get; }

    /// <summary>
    /// Returns the ARNs that the caller's own policies must allow. The default is *, for operations without a resource. If the list is
    /// empty, the API itself decides, with <see cref="AwsCall.Rights"/>.
    /// </summary>
    /// <param name="call">The request. It is signed and valid, but not yet authorised.</param>
    IReadOnlyList<string> ResourcesOf(AwsCall call) => ["*"];

    /// <summary>Adds the request's values of the API's own condition keys. Called before the caller's policies are evaluated.</summary>
    /// <param name="call">The request. It is signed and valid, but not yet authorised.</param>
    void AddConditions(AwsCall call) { }

    /// <summary>Throws if the call would be refused whatever its other parameters are. Runs and logs nothing.</summary>
    /// <param name="call">Its operation is the name of a permission. Its input names only the resource.</param>
    void Forecast(AwsCall call)
    {
        AddConditions(call);
        foreach (var resource in ResourcesOf(call))
        {
            call.Rights.RequirePossible($"{Model.SigningName}:{call.Operation}", resource);
        }
    }

    /// <summary>Executes a request that is signed, valid and authorised.</summary>
    /// <returns>The operation's output, or an empty object if it has none.</returns>
    /// <exception cref="AwsException">The request is refused.</exception>
    Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel);

    /// <summary>Whether it logs the calls that it answers. The server logs all others.</summary>
    bool LogsItself => false;

    /// <summary>Lets an API that <see cref="LogsItself"/> log a request that is not valid, with its resources.</summary>
    Task LogInvalidAsync(AwsCall call, AwsException refusal) => Task.CompletedTask;

    /// <summary>Returns the API's own name for an error that all APIs have, such as AccessDeniedException. SDKs have types only for these names.</summary>
    string NameOfError(string code) => code;

    /// <summary>Checks whether the API can do its work, within two seconds.</summary>
    /// <returns>Null if it can.</returns>
    Task<Trouble?> FindTroubleAsync(CancellationToken cancel) => Task.FromResult<Trouble?>(null);
}
