using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;

namespace Strongroom.Kms.Keys;

/// <summary>DescribeKey, ListKeys, GetPublicKey and GetKeyLastUsage.</summary>
internal sealed class KeyReading(KmsState state, KeyAccess access, LastUses uses, KeyCreation creation)
{
    public async Task<JsonObject> DescribeAsync(AwsCall call, CancellationToken cancel)
    {
        // As in AWS, describing alias/aws/SERVICE creates that key if it does not exist yet.
        var service = ManagedKeys.ServiceOf(call.Input.Text("KeyId"));
        if (service is not null && state.Alias(call.Region, call.Caller.AccountId, ManagedKeys.AliasOf(service)) is null)
        {
            call.Rights.Require("kms:DescribeKey", AliasRecord.ArnOf(call.Region, call.Caller.AccountId, ManagedKeys.AliasOf(service)));
            await creation.CreateManagedAsync(call, service, cancel);
        }

        return new JsonObject { ["KeyMetadata"] = KeyDocument.Of(access.Require(call).Record, state) };
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:ListKeys", "*");
        var region = call.Region;
        var account = call.Caller.AccountId;

        // There is no Resource Access Manager, so no other account shares keys through it.
        var wantsOwn = !call.Input.ContainsKey("ResourceOwners") || call.Input.Texts("ResourceOwners").Contains("SELF");
        return Task.FromResult(Paging.CreatePage(call, "Keys", defaultLimit: 100, Next, Show));

        string[] Next(string after, int count) => wantsOwn ? state.KeysOf(region, account).Next(after, count) : [];

        JsonObject Show(string id) => new() { ["KeyId"] = id, ["KeyArn"] = KeyRecord.ArnOf(region, account, id) };
    }

    public Task<JsonObject> GetPublicKeyAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        if (!KeyKinds.IsAsymmetric(key.Spec))
        {
            throw KmsErrors.Unsupported($"{key.Arn} is a {(key.Spec == KeyKinds.Symmetric ? "symmetric" : "HMAC")} key, which has no public key.");
        }

        var answer = new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["PublicKey"] = Convert.ToBase64String(key.Current!.PublicKey),
            ["CustomerMasterKeySpec"] = key.Spec,
            ["KeySpec"] = key.Spec,
            ["KeyUsage"] = key.Usage,
            [KeyKinds.AlgorithmListName(key.Usage)] = Members.TextArray(KeyKinds.AlgorithmsOf(key.Spec, key.Usage)),
        };
        return Task.FromResult(answer);
    }

    public Task<JsonObject> GetLastUsageAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        var last = uses.FindLastUse(state, key.Name);
        var answer = new JsonObject
        {
            ["KeyId"] = key.Id,
            ["KeyLastUsage"] = last is null
                ? []
                : new JsonObject
                {
                    ["Operation"] = last.Operation,
                    ["Timestamp"] = Members.Seconds(last.Time),
                    ["CloudTrailEventId"] = last.Event,
                    ["KmsRequestId"] = last.Request,
                },
            ["TrackingStartDate"] = Members.Seconds(key.Created),
            ["KeyCreationDate"] = Members.Seconds(key.Created),
        };
        return Task.FromResult(answer);
    }
}
