using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Files;

namespace Strongroom.Aws.Iam;

/// <summary>The IAM API. Each change is a row of <see cref="IdentityOperations"/>, so it needs the same approvals as a command.</summary>
#pragma warning disable CA1001 // Disposing the semaphore would leave its waiters waiting forever, and it holds no handle.
internal sealed class IamApi(IdentityStore identities, TimeProvider time) : IAwsApi
#pragma warning restore CA1001
{
    // No server answers from records that are older than a second.
    private static readonly TimeSpan PropagationDelay = TimeSpan.FromSeconds(1.05);

    // A change blocks a thread, and simultaneous changes would only repeat each other's commits.
    private readonly SemaphoreSlim _lock = new(1);

    public ServiceModel Model => ServiceModel.Iam;

    public IReadOnlyList<string> ResourcesOf(AwsCall call)
    {
        var arn = IamTarget.Prepare(call, identities.Read().Record);

        // Tags can give rights, so CreateRole with tags also needs iam:TagRole.
        if (call.Operation.StartsWith("Create", StringComparison.Ordinal) && call.Input["Tags"] is JsonArray { Count: > 0 })
        {
            var entityKind = call.Operation["Create".Length..];
            call.Rights.Require($"iam:Tag{entityKind}", arn);
        }

        return [arn];
    }

    public async Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel)
    {
        // CreateRole has its own name for the trust policy.
        var input = call.Input.ToDictionary(
            member => member.Key == "AssumeRolePolicyDocument" ? "PolicyDocument" : member.Key,
            member => member.Value!.ToString()
        );
        input[IdentityCall.OnlyIfEmpty] = "true"; // As in AWS, only empty users, groups and roles are deleted.
        var operation = new IdentityOperation(call.Operation, call.Caller.AccountId, input);
        var finished = DelegatedCall.IsReadOnly(call.Operation)
            ? new IdentityCall(identities.Read().Record, operation, time.GetUtcNow(), Output: [])
            : await ChangeAsync(operation, cancel);
        return new IamAnswers(call, finished, identities.Records).Write();
    }

    private async Task<IdentityCall> ChangeAsync(IdentityOperation operation, CancellationToken cancel)
    {
        IdentityCall committed;
        await _lock.WaitAsync(cancel);
        using (new EnteredSemaphore(_lock))
        {
            var commit = () => identities.RunForCaller(operation, time.GetUtcNow());
            committed = await Task.Factory.StartNew(commit, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }

        // Wait until all servers know the change: the client's next call can reach another one and name the new role.
        if (identities.Records.Local.Home == RecordHome.SharedKms)
        {
            await Task.Delay(PropagationDelay, CancellationToken.None);
        }

        return committed;
    }
}
