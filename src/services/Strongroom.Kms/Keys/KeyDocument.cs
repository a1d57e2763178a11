namespace Strongroom.Kms.Keys;

/// <summary>A key in the format of DescribeKey's answer.</summary>
internal static class KeyDocument
{
    public static JsonObject Of(KeyRecord key, KmsState state)
    {
        var keyState = state.StateOf(key);
        var document = new JsonObject
        {
            ["AWSAccountId"] = key.Account,
            ["KeyId"] = key.Id,
            ["Arn"] = key.Arn,
            ["CreationDate"] = Members.Seconds(key.Created),
            ["Enabled"] = keyState == KeyState.Enabled,
            ["Description"] = key.Description,
            ["KeyUsage"] = key.Usage,
            ["KeyState"] = keyState.ToString(),
            ["DeletionDate"] = keyState == KeyState.PendingDeletion && key.Deletion is { } deletion ? Members.Seconds(deletion) : null,
            ["PendingDeletionWindowInDays"] = keyState == KeyState.PendingReplicaDeletion ? key.DeletionWait : null,
            ["Origin"] = key.Origin,
            ["KeyManager"] = key.Service is null ? "CUSTOMER" : "AWS",
            ["CustomerMasterKeySpec"] = key.Spec,
            ["KeySpec"] = key.Spec,
            [KeyKinds.AlgorithmListName(key.Usage)] = Members.TextArray(KeyKinds.AlgorithmsOf(key.Spec, key.Usage)),
            ["MultiRegion"] = key.IsMultiRegion,
            ["MultiRegionConfiguration"] = key.IsMultiRegion ? DescribeRegions(key) : null,
            ["CurrentKeyMaterialId"] = key.Spec == KeyKinds.Symmetric ? key.ShownId(key.Current) : null,
            ["CustomKeyStoreId"] = key.Store,
            ["CloudHsmClusterId"] = key.Store is null ? null : state.Store(key.StorePlace)?.Cluster?.Id,
            ["XksKeyConfiguration"] = key.ExternalKey is null ? null : new JsonObject { ["Id"] = key.ExternalKey },
        };
        if (key.Origin == KeyRecord.Imported && key.Current is { HasToken: true })
        {
            var firstExpiry = key.Materials.Min(material => material.ValidTo);
            document["ExpirationModel"] = firstExpiry is null ? "KEY_MATERIAL_DOES_NOT_EXPIRE" : "KEY_MATERIAL_EXPIRES";
            document["ValidTo"] = firstExpiry is { } end ? Members.Seconds(end) : null;
        }

        return Members.Compact(document);
    }

    private static JsonObject DescribeRegions(KeyRecord key) =>
        new()
        {
            ["MultiRegionKeyType"] = key.IsPrimary ? "PRIMARY" : "REPLICA",
            ["PrimaryKey"] = DescribeRegion(key, key.PrimaryRegion!),
            ["ReplicaKeys"] = Members.Array(key.ReplicaRegions.Select(region => DescribeRegion(key, region))),
        };

    private static JsonObject DescribeRegion(KeyRecord key, string region) => new() { ["Arn"] = key.ArnIn(region), ["Region"] = region };
}
