using Strongroom.Aws.Delegation;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Serving;

/// <summary>Sends a person's calls to the server of the APIs, which checks the person's permissions.</summary>
/// <param name="address">The browser's IP address.</param>
internal sealed class PersonCalls(Site site, BrowserSession session, string address, string? userAgent)
{
    /// <summary>Calls an API. Members that are null are left out.</summary>
    /// <exception cref="RefusedException">The API refused, or its server does not run.</exception>
    public Task<JsonObject> CallAsync(string operation, JsonObject input, string region, CancellationToken cancel) =>
        AskAsync(CreateCall(operation, input, region), action: null, cancel);

    /// <summary>Checks a permission for the resource that the input names.</summary>
    /// <exception cref="RefusedException">The person does not have it, or the server does not run.</exception>
    public Task RequireAsync(string permission, JsonObject input, string region, CancellationToken cancel) =>
        AskAsync(CreateCall(permission, input, region) with { Kind = DelegatedKind.Check, Permission = permission }, action: null, cancel);

    /// <summary>Returns the refusal that a call would certainly get, or else null. Nothing is logged.</summary>
    /// <param name="resource">Only the member that names the resource.</param>
    public async Task<RefusedException?> ForecastAsync(string permission, JsonObject resource, string region, CancellationToken cancel)
    {
        var call = CreateCall(permission, resource, region) with { Kind = DelegatedKind.Forecast };
        var answer = await DelegationSocket.AskAsync(site.Files.Socket, call, operation: null, cancel);
        return answer is { Output: null } ? new RefusedException(answer.Message, answer.Code) : null;
    }

    /// <summary>Runs an operation if the person has its permission, and logs its outcome or the refusal. This continues if the browser leaves.</summary>
    /// <exception cref="RefusedException">The operation was refused, or the server did not confirm its event.</exception>
    public Task RunOperationAsync(string logged, string? permission, JsonObject input, string region, Func<Task<OperationOutcome>> action) =>
        AskAsync(CreateCall(logged, input, region) with { Kind = DelegatedKind.Act, Permission = permission }, action, CancellationToken.None);

    /// <summary>Logs that the person's company login was refused. A failure to log it is ignored, because the login is refused anyway.</summary>
    public Task LogRefusedLoginAsync(string cause)
    {
        var call = CreateCall("signin:ConsoleLogin", new() { ["Method"] = session.Method, ["Cause"] = cause }, session.Region);
        return DelegationSocket.AskAsync(site.Files.Socket, call with { Kind = DelegatedKind.RefusedLogin }, operation: null, CancellationToken.None);
    }

    private DelegatedCall CreateCall(string action, JsonObject input, string region) =>
        new(session.Person.Id, session.Person.SessionName, session.Began, action.Split(':')[0], action.Split(':')[1], Aws.Members.Compact(input))
        {
            Address = address,
            IsSecure = site.Settings.PublicAddress.Scheme == Uri.UriSchemeHttps,
            Region = region,
            UserAgent = userAgent,
        };

    private async Task<JsonObject> AskAsync(DelegatedCall call, Func<Task<OperationOutcome>>? action, CancellationToken cancel)
    {
        var answer = await DelegationSocket.AskAsync(site.Files.Socket, call, action, cancel);
        return answer.Output ?? throw new RefusedException(answer.Message, answer.Code, answer.Request);
    }
}
