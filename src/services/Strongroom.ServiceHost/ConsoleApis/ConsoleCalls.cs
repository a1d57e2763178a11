using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Iam;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Aws.SigV4;
using Strongroom.Aws.Sts;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Kms;
using Strongroom.WebConsole;
using Strongroom.WebConsole.Logins;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>Answers the console's calls in the process of the APIs.</summary>
/// <remarks>It logs the console's own operations, and all changes except those that the KMS logs itself.</remarks>
/// <param name="served">Returns the APIs that the endpoint serves now.</param>
internal sealed class ConsoleCalls(
    Layout layout,
    ControlPlaneClient control,
    Func<IEnumerable<IAwsApi>> served,
    CallCounters calls,
    CallLog trail,
    ILogger log,
    TimeProvider time
)
{
    private readonly ConsoleFiles _files = new(layout);
    private readonly LoadHistory _load = new(control, calls, time);

    /// <summary>Serves as soon as the deployment has a console.</summary>
    public Task RunAsync(CancellationToken stop) => LastingServer.RunAsync("the console's calls", ServeAsync, log, stop);

    // The event is written after the operation, but the operation begins only if the log has room for the event.
    private async Task<DelegatedAnswer> RunLoggedAsync(
        DelegatedCall call,
        IAwsApi api,
        (Caller Caller, KnownIdentities Identities) who,
        Func<Task<OperationOutcome?>> runInConsole
    )
    {
        var consoleEvent = new ConsoleEvent(call, who.Caller);
        return await trail.RunAsync(consoleEvent.Json, async () =>
        {
            var answer = await DelegatedCalls.RunAsync(call, api, who, time.GetUtcNow(), CancellationToken.None);
            if (call.Kind == DelegatedKind.Act && answer.Output is not null)
            {
                consoleEvent.AddOutcome(await runInConsole());
            }

            consoleEvent.Finish(answer, time.GetUtcNow());
            return answer;
        });
    }

    private DelegatedAnswer LogRefusedLogin(DelegatedCall call)
    {
        var logged = new ConsoleEvent(call, caller: null);
        logged.Finish(new DelegatedAnswer(Output: null, "LoginRefused", call.Input.Text("Cause"), Guid.NewGuid().ToString()), time.GetUtcNow());
        trail.Append(logged.Json);
        return new DelegatedAnswer([]);
    }

    // Returns false at once if the deployment has no console or no endpoint yet.
    private async Task<bool> ServeAsync(CancellationToken stop)
    {
        var endpoint = new EndpointFiles(layout);
        if (!_files.Exist || !endpoint.Exist)
        {
            return false;
        }

        var identities = endpoint.Identities;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);

        var ownApis = new Lazy<IAwsApi[]>(() => CreateConsoleApis(identities));
        var sampling = _load.RunAsync(ending.Token);
        try
        {
            await DelegationSocket.ServeAsync(_files.Socket, (call, act, cancel) => AnswerAsync(call, identities, ownApis, act, cancel), stop);
            return true;
        }
        finally
        {
            await ending.CancelAsync();
            await sampling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private IAwsApi[] CreateConsoleApis(IdentityStore identities)
    {
        var iam = new IamOperations(identities, time);
        var applications = new ApplicationOperations(layout, control, identities);
        var addresses = new LoginAddresses(layout, time);
        var passwords = new PasswordLogins(layout, time);
        return
        [
            iam.CreateApi()
                .AddOperation("GetLoginProfile", "UserName", iam.ResourceOf, call => new JsonObject { ["HasPassword"] = passwords.Has(iam.FindUser(call).Id) })
                .AddOperation("CreateLoginProfile", "UserName", iam.ResourceOf, call => new JsonObject
                {
                    ["Address"] = addresses.Create(_files.Read()!, iam.FindUser(call).Id).AbsoluteUri,
                })
                .AddOperation("DeleteLoginProfile", "UserName", iam.ResourceOf, call =>
                {
                    var user = iam.FindUser(call);
                    addresses.Revoke(user.Id);
                    IamOperations.TranslateErrors(() => passwords.Delete(user));
                    return new JsonObject { ["Id"] = user.Id };
                }),
            // These operations only write an event.
            new ConsoleApi("signin")
                .AddOperation("ConsoleLogin", "Method", resource: null, _ => [])
                .AddOperation("ConsoleLogout", members: "", resource: null, _ => []),
            new ConsoleApi("cloudtrail").AddOperation(
                "LookupEvents",
                "Limit User? Key? KeyIds? Action? Request? Show? From? Until?",
                _ => "*",
                (call, cancel) => control.AskAsync(ControlRequests.LookUpEvents, ForwardedCall.Of(call), cancel)
            ),
            new ConsoleApi("strongroom")
                .AddOperation("DescribeDeployment", members: "", _ => "*", DescribeDeploymentAsync)
                .AddOperation("ListApplications", members: "", ApplicationOperations.ResourceOf, applications.ListAsync)
                .AddOperation("DescribeApplication", "Name WithKeys?", ApplicationOperations.ResourceOf, applications.DescribeAsync)
                .AddOperation("ListRegions", members: "", resource: null, ListRegions)
                .AddOperation("VerifyTrail", members: "", _ => "*", (_, cancel) => control.AskAsync(ControlRequests.VerifyTrail, cancel))
                .AddOperation("CreateSessionCredentials", "NotAfter", _ => "*", new ConsoleCredentials(identities, time).Issue)
                // Sessions are in the console's memory, so only these permissions are checked here.
                .AddOperation("ListSessions", members: "", _ => "*", _ => [])
                .AddOperation("EndSession", members: "", _ => "*", _ => []),
        ];
    }

    // Every name of a region is valid, so this lists those with backups, or with KMS keys of the caller's account.
    private JsonObject ListRegions(AwsCall call)
    {
        var withKeys = served().OfType<KmsServer>().SelectMany(kms => kms.RegionsOf(call.Caller.AccountId));
        var regions = control.Ask(ControlRequests.ListBackupRegions).Union(withKeys).Where(RegionName.IsValid);
        return new JsonObject { ["Regions"] = Members.TextArray(regions) };
    }

    private async Task<JsonObject> DescribeDeploymentAsync(AwsCall call, CancellationToken cancel)
    {
        var report = await control.AskAsync(ControlRequests.DescribeDeployment, cancel);
        report["Load"] = _load.ToJson();
        return report;
    }

    private async Task<DelegatedAnswer> AnswerAsync(
        DelegatedCall call,
        IdentityStore identities,
        Lazy<IAwsApi[]> ownApis,
        Func<Task<OperationOutcome?>> runInConsole,
        CancellationToken cancel
    )
    {
        try
        {
            await identities.Records.FollowAsync(needsKms: call is { Api: "kms", Kind: DelegatedKind.Call }, cancel);
            if (call.Kind == DelegatedKind.RefusedLogin)
            {
                return LogRefusedLogin(call);
            }

            var current = identities.Read();
            if (!_files.Exist || DelegatedCalls.CallerOf(call, current.Record) is not { } caller)
            {
                return new DelegatedAnswer(Output: null, "AccessDeniedException", "The console is off, or your user or role no longer exists.");
            }

            var serviceName = call.Permission?.Split(':')[0] ?? call.Api;
            if (served().Concat(ownApis.Value).FirstOrDefault(api => api.Model.SigningName == serviceName) is not { } api)
            {
                return serviceName == "kms" && new KmsFiles(layout).Read() is null
                    ? new DelegatedAnswer(Output: null, "NotFoundException", "This machine runs no KMS.")
                    : new DelegatedAnswer(Output: null, "ServiceUnavailable", "The endpoint does not serve. Try again, or run: strongroom status");
            }

            var isCall = call.Kind == DelegatedKind.Call;
            var needsNoEvent = isCall && (call.Api == "kms" || DelegatedCall.IsReadOnly(call.Operation));
            if (needsNoEvent || call.Kind is DelegatedKind.Check or DelegatedKind.Forecast)
            {
                // A KMS call continues when the browser leaves, because the KMS would not log a cancelled call.
                var callCancel = call.Api == "kms" ? CancellationToken.None : cancel;
                var answer = await DelegatedCalls.RunAsync(call, api, (caller, current), time.GetUtcNow(), callCancel);

                // Here only KMS calls are logged. Hide the ids of other requests, because nobody could look them up.
                return call.Api == "kms" ? answer : answer with { Request = "" };
            }

            return await RunLoggedAsync(call, api, (caller, current), runInConsole);
        }
        catch (AwsException refusal)
        {
            return new DelegatedAnswer(Output: null, refusal.Code, refusal.Message);
        }
        catch (Exception failure)
        {
            // Whatever fails, the console gets an answer, and the log gets the cause.
            if (!cancel.IsCancellationRequested)
            {
                log.CallFailed(failure, call.Api, call.Operation);
            }

            return new DelegatedAnswer(Output: null, "InternalFailure", $"{call.Operation} failed. To see the cause, run: strongroom logs --hsm servers");
        }
    }
}
