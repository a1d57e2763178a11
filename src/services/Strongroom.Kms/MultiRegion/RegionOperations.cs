using Strongroom.Aws.SigV4;
using Strongroom.Kms.Access;
using Strongroom.Kms.Tags;

namespace Strongroom.Kms.MultiRegion;

/// <summary>
/// ReplicateKey and UpdatePrimaryRegion. A multi-Region key has the same id and material in each of its regions. So each region can
/// decrypt data that another region has encrypted. But each region has its own policy, grants, aliases and tags.
/// All regions of a server use the same HSMs.
/// </summary>
internal sealed class RegionOperations(RecordStore records, KmsState state, KeyAccess access, KeyChange changes, TimeProvider time)
{
    public async Task<JsonObject> ReplicateAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        var region = call.Input.Text("ReplicaRegion");
        if (!RegionName.IsValid(region))
        {
            throw KmsErrors.Invalid($"{region} is not a valid region. Use a name like those of AWS, such as eu-west-1.");
        }

        var replica = key with
        {
            Region = region,
            Created = time.GetUtcNow(),
            Description = call.Input.OptionalText("Description") ?? "",
            Tags = TagRules.Read(call.Input),
            IsDisabled = false,
        };

        NewKeyAccess.Require(call, replica);
        replica = KeyPolicies.Apply(call, replica);
        replica = await records.ChangeAsync(set => AddReplica(set, key, replica), cancel);
        var answer = new JsonObject { ["ReplicaKeyMetadata"] = KeyDocument.Of(replica, state), ["ReplicaPolicy"] = KeyPolicies.Show(call, replica) };
        if (replica.Tags.Length > 0)
        {
            answer["ReplicaTags"] = Members.Array(replica.Tags.Select(TagRules.ToJson));
        }

        return answer;
    }

    /// <summary>Moves the primary. The old one may be in another deployment, which may have been lost.</summary>
    public async Task<JsonObject> UpdatePrimaryAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        var region = call.Input.Text("PrimaryRegion");
        var isPrimaryInThisDeployment = key.PrimaryAccount is null;
        if (region == key.PrimaryRegion && isPrimaryInThisDeployment)
        {
            throw key.IsPrimary ? KmsErrors.Unsupported($"{key.Arn} is already the multi-region primary key.") : KmsErrors.NotPrimary(key.Arn);
        }

        if (state.Key(key.Name with { Region = region }) is { } newPrimary)
        {
            call.Rights.Context["aws:RequestedRegion"] = [region];
            access.Authorise(call, call.Operation, newPrimary, context: null);
        }

        await changes.ChangeAsync(key.Name, KeyNeed.Usable, WithNewPrimary, cancel);
        return [];

        KeyRecord WithNewPrimary(KeyRecord old)
        {
            if (old is { IsPrimary: false, PrimaryAccount: null })
            {
                throw KmsErrors.NotPrimary(key.Arn);
            }

            if (!old.ReplicaRegions.Contains(region))
            {
                throw KmsErrors.NoKey(old.ArnIn(region));
            }

            return old with
            {
                PrimaryRegion = region,
                PrimaryAccount = null,
                ReplicaRegions = [.. old.ReplicaRegions.Append(old.Region).Distinct().Where(name => name != region)],
            };
        }
    }

    private static KeyRecord AddReplica(ChangeSet set, KeyRecord key, KeyRecord replica)
    {
        var primary = set.RequireKey(key, KeyNeed.Usable);
        if (!primary.IsPrimary)
        {
            throw KmsErrors.NotPrimary(key.Arn);
        }

        if (set.Key(replica.Name) is not null)
        {
            throw KmsErrors.AlreadyExists($"Key {replica.Arn} already exists.");
        }

        string[] regions = [.. primary.ReplicaRegions, replica.Region];
        foreach (var regional in KeyChange.InOtherRegions(set, primary).Prepend(primary))
        {
            set.Put(regional with { ReplicaRegions = regions });
        }

        var materials = primary.Origin == KeyRecord.Imported ? KeyChange.WithOwnTokens(primary.Materials, []) : primary.Materials;
        var added = replica with { ReplicaRegions = regions, Materials = materials };
        set.Put(added);
        return added;
    }
}
