using Strongroom.Kms.Access;

namespace Strongroom.Kms.Aliases;

/// <summary>
/// CreateAlias, UpdateAlias, DeleteAlias and ListAliases. To change an alias, a caller needs two permissions: for the alias, from its
/// own policies, and for the key. To list aliases, its own policies are sufficient.
/// </summary>
internal sealed class AliasOperations(RecordStore records, KmsState state, KeyAccess access, TimeProvider time)
{
    private const int MaxPerKey = 50;

    public async Task<JsonObject> CreateAsync(AwsCall call, CancellationToken cancel)
    {
        var (name, arn) = ReadName(call);
        // Only new aliases are refused for a colon. Those from earlier releases can be used, changed and deleted.
        if (name.Contains(':', StringComparison.Ordinal))
        {
            throw KmsErrors.Invalid($"{name} contains invalid characters for an alias");
        }

        call.Rights.Require("kms:CreateAlias", arn);
        var key = access.Require(call, call.Operation, call.Input.Text("TargetKeyId")).Record;
        var now = time.GetUtcNow();
        return await WriteAsync(Create, key, cancel);

        AliasRecord Create(ChangeSet set) =>
            set.Alias(key.Region, key.Account, name) is null
                ? new AliasRecord(key.Account, key.Region, name, key.Id, now, now)
                : throw KmsErrors.AlreadyExists($"An alias with the name {arn} already exists");
    }

    public async Task<JsonObject> UpdateAsync(AwsCall call, CancellationToken cancel)
    {
        var (name, arn) = ReadName(call);
        call.Rights.Require("kms:UpdateAlias", arn);
        var key = access.Require(call, call.Operation, call.Input.Text("TargetKeyId")).Record;
        KeyStates.Require(key, KeyNeed.NotEnding);
        var old = RequireAlias(call, name, arn);
        if (state.Key(new KeyName(old.Region, old.Key)) is { } oldKey)
        {
            access.Authorise(call, call.Operation, oldKey, context: null);
            if (oldKey.Record.Usage != key.Usage || KindOf(oldKey.Record) != KindOf(key))
            {
                throw KmsErrors.Invalid(
                    $"Alias {arn} cannot be changed from key {oldKey.Arn} to {key.Arn}: both must be symmetric, asymmetric or HMAC keys, of the same key usage."
                );
            }
        }

        return await WriteAsync(Update, key, cancel);

        AliasRecord Update(ChangeSet set)
        {
            var alias = set.Alias(key.Region, key.Account, name) ?? throw NotFound(arn);
            return alias with { Key = key.Id, Updated = time.GetUtcNow() };
        }
    }

    public async Task<JsonObject> DeleteAsync(AwsCall call, CancellationToken cancel)
    {
        var (name, arn) = ReadName(call);
        call.Rights.Require("kms:DeleteAlias", arn);
        var old = RequireAlias(call, name, arn);
        if (state.Key(new KeyName(old.Region, old.Key)) is { } key)
        {
            access.Authorise(call, call.Operation, key, context: null);
        }

        await records.ChangeAsync(Delete, cancel);
        return [];

        void Delete(ChangeSet set)
        {
            var alias = set.Alias(old.Region, old.Account, name) ?? throw NotFound(arn);
            set.Delete(alias.Path);
        }
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:ListAliases", "*");
        var region = call.Region;
        var account = call.Caller.AccountId;
        if (call.Input.ContainsKey("KeyId"))
        {
            var names = state.AliasesOf(access.RequireWithoutPolicy(call).Record.Name).Order(StringComparer.Ordinal);
            var page = Paging.CreatePage(call, "Aliases", defaultLimit: 50, names, name => name, name => DescribeAlias(region, account, name)!, most: 100);
            return Task.FromResult(page);
        }

        // Returns the next names in order. The aliases of AWS services are listed even while they have no key.
        string[] Next(string after, int most)
        {
            var stored = state.AliasesOf(region, account).Next(after, most);
            var ofServices = ManagedKeys.Services.Select(ManagedKeys.AliasOf);
            var later = ofServices.Where(name => string.CompareOrdinal(name, after) > 0);
            return [.. stored.Union(later).Order(StringComparer.Ordinal).Take(most)];
        }

        return Task.FromResult(Paging.CreatePage(call, "Aliases", defaultLimit: 50, Next, name => DescribeAlias(region, account, name), most: 100));
    }

    // Returns null for an unknown alias. An AWS service's alias is described even before its key exists.
    private JsonObject? DescribeAlias(string region, string account, string name)
    {
        if (state.Alias(region, account, name) is { } alias)
        {
            return new JsonObject
            {
                ["AliasName"] = name,
                ["AliasArn"] = alias.Arn,
                ["TargetKeyId"] = alias.Key,
                ["CreationDate"] = Members.Seconds(alias.Created),
                ["LastUpdatedDate"] = Members.Seconds(alias.Updated),
            };
        }

        return ManagedKeys.ServiceOf(name) is null ? null : new JsonObject { ["AliasName"] = name, ["AliasArn"] = AliasRecord.ArnOf(region, account, name) };
    }

    private async Task<JsonObject> WriteAsync(Func<ChangeSet, AliasRecord> change, KeyRecord key, CancellationToken cancel)
    {
        ManagedKeys.RequireCustomerKey(key);
        await records.ChangeUnderLockAsync(key.Name.Path, Put, cancel);
        return [];

        void Put(ChangeSet set)
        {
            var alias = change(set);
            set.RequireKey(key, KeyNeed.NotEnding);
            var aliases = set.State.AliasesOf(key.Name);
            if (aliases.Count >= MaxPerKey && !aliases.Contains(alias.Name))
            {
                throw KmsErrors.LimitExceeded($"A key has at most {MaxPerKey} aliases.");
            }

            set.Put(alias);
        }
    }

    private AliasRecord RequireAlias(AwsCall call, string name, string arn) => state.Alias(call.Region, call.Caller.AccountId, name) ?? throw NotFound(arn);

    private static AwsException NotFound(string arn) => KmsErrors.NotFound($"Alias {arn} is not found.");

    private static (string Name, string Arn) ReadName(AwsCall call)
    {
        var name = call.Input.Text("AliasName");
        if (!name.StartsWith("alias/", StringComparison.Ordinal) || name.Length == "alias/".Length)
        {
            throw KmsErrors.Invalid(
                "Alias must start with the prefix \"alias/\". Please see https://docs.aws.amazon.com/kms/latest/developerguide/kms-alias.html"
            );
        }

        if (name.StartsWith(ManagedKeys.Prefix, StringComparison.Ordinal))
        {
            throw new AwsException("NotAuthorizedException", $"The alias name for a customer managed CMK cannot begin with {ManagedKeys.Prefix}.");
        }

        return (name, AliasRecord.ArnOf(call.Region, call.Caller.AccountId, name));
    }

    private static string KindOf(KeyRecord key) =>
        key.Spec switch
        {
            KeyKinds.Symmetric => "symmetric",
            _ when KeyKinds.IsAsymmetric(key.Spec) => "asymmetric",
            _ => "HMAC",
        };
}
