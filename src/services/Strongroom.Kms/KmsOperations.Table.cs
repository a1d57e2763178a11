using Strongroom.Files;
using Strongroom.Kms.Access;
using Strongroom.Kms.Aliases;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.CryptoOperations;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Deletion;
using Strongroom.Kms.Grants;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.ImportAndRotation;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.MultiRegion;
using Strongroom.Kms.Tags;

namespace Strongroom.Kms;

/// <summary>Creates the classes of all operations of the KMS API, and lists the operations by name.</summary>
internal static class KmsOperations
{
    public static Dictionary<string, Func<AwsCall, CancellationToken, Task<JsonObject>>> Create(
        RecordStore records,
        KeyAccess access,
        KeyChange changes,
        Rotating rotating,
        KeyFleet fleet,
        KeyStoreConnections connections,
        KeyStoreConnector connector,
        LastUses uses,
        ObjectManagement objects,
        ScopeManagement scopes,
        RestoreOperations restores,
        PassedTime passed,
        TimeProvider time,
        KmsSetup setup
    )
    {
        var state = records.State;
        var symmetric = new SymmetricEncryption(fleet, connections);
        var inStores = new KeyStoreKeyCreation(records, state, changes, connections, time);
        var creation = new KeyCreation(records, state, inStores, fleet, time, setup.IsDevelopment);
        var reading = new KeyReading(state, access, uses, creation);
        var switches = new KeySwitches(changes);
        var deletion = new KeyDeletion(state, access, changes, fleet, passed, time);
        var encryption = new EncryptionOperations(state, access, fleet, symmetric, uses);
        var dataKeys = new DataKeyOperations(state, access, fleet, symmetric, connections, uses);
        var signing = new SigningOperations(access, fleet, uses);
        var agreement = new AgreementOperations(access, fleet, uses);
        var rotation = new RotationOperations(state, access, changes, rotating, time);
        var imports = new ImportOperations(access, changes, fleet, passed, time);
        var aliases = new AliasOperations(records, state, access, time);
        var policies = new PolicyOperations(records, access, changes);
        var tags = new TagOperations(access, changes);
        var grants = new GrantOperations(records, state, access, time);
        var regions = new RegionOperations(records, state, access, changes, time);
        var partners = new PartnerOperations(records, state, access, fleet, time);
        var storeSetup = new KeyStoreSetup(records, state, connections, time);
        var stores = new KeyStoreOperations(records, state, connections, connector, passed);
        var clients = new ClientManagement(records, access, new Machines.RightsApproval(fleet, records), time);
        return new(StringComparer.Ordinal)
        {
            ["CreateKey"] = creation.CreateAsync,
            ["CreateKeyWithId"] = creation.CreateAsync,
            ["SeedKey"] = new KeySeeding(records, access, creation, fleet, time, setup.TakesSeeds, setup.IsDevelopment).SeedAsync,
            ["DescribeKey"] = reading.DescribeAsync,
            ["ListKeys"] = reading.ListAsync,
            ["DescribeKeyAccess"] = new KeyAccessReport(state, access).DescribeAsync,
            ["ListKeyAccess"] = new PrincipalAccessReport(state, access).ListAsync,
            ["ListKeyDetails"] = new KeyDetailsList(state, access, uses).ListAsync,
            ["GetPublicKey"] = reading.GetPublicKeyAsync,
            ["GetKeyLastUsage"] = reading.GetLastUsageAsync,
            ["EnableKey"] = switches.EnableAsync,
            ["DisableKey"] = switches.DisableAsync,
            ["UpdateKeyDescription"] = switches.UpdateDescriptionAsync,
            ["ScheduleKeyDeletion"] = deletion.ScheduleAsync,
            ["CancelKeyDeletion"] = deletion.CancelAsync,
            ["Encrypt"] = Seeds.ChosenArns.WithRequestedArn(encryption.EncryptAsync, setup.IsDevelopment),
            ["Decrypt"] = Seeds.ChosenArns.WithRequestedArn(encryption.DecryptAsync, setup.IsDevelopment),
            ["ReEncrypt"] = encryption.ReEncryptAsync,
            ["GenerateDataKey"] = Seeds.ChosenArns.WithRequestedArn(dataKeys.GenerateAsync, setup.IsDevelopment),
            ["GenerateDataKeyWithoutPlaintext"] = Seeds.ChosenArns.WithRequestedArn(dataKeys.GenerateAsync, setup.IsDevelopment),
            ["GenerateDataKeyPair"] = dataKeys.GeneratePairAsync,
            ["GenerateDataKeyPairWithoutPlaintext"] = dataKeys.GeneratePairAsync,
            ["GenerateRandom"] = dataKeys.GenerateRandomAsync,
            ["Sign"] = signing.SignAsync,
            ["Verify"] = signing.VerifyAsync,
            ["GenerateMac"] = signing.GenerateMacAsync,
            ["VerifyMac"] = signing.VerifyMacAsync,
            ["DeriveSharedSecret"] = agreement.DeriveAsync,
            ["Encapsulate"] = agreement.EncapsulateAsync,
            ["Decapsulate"] = agreement.DecapsulateAsync,
            ["EnableKeyRotation"] = rotation.EnableAsync,
            ["DisableKeyRotation"] = rotation.DisableAsync,
            ["GetKeyRotationStatus"] = rotation.GetStatusAsync,
            ["RotateKeyOnDemand"] = rotation.RotateAsync,
            ["ListKeyRotations"] = rotation.ListAsync,
            ["GetParametersForImport"] = imports.BeginAsync,
            ["ImportKeyMaterial"] = imports.ImportAsync,
            ["DeleteImportedKeyMaterial"] = imports.DeleteAsync,
            ["CreateAlias"] = aliases.CreateAsync,
            ["UpdateAlias"] = aliases.UpdateAsync,
            ["DeleteAlias"] = aliases.DeleteAsync,
            ["ListAliases"] = aliases.ListAsync,
            ["GetKeyPolicy"] = policies.GetAsync,
            ["PutKeyPolicy"] = policies.PutAsync,
            ["ReplaceKeyPolicy"] = policies.ReplaceAsync,
            ["ListKeyPolicies"] = policies.ListAsync,
            ["TagResource"] = tags.TagAsync,
            ["UntagResource"] = tags.UntagAsync,
            ["ListResourceTags"] = tags.ListAsync,
            ["CreateGrant"] = grants.CreateAsync,
            ["ListGrants"] = grants.ListAsync,
            ["ListGrantDetails"] = new GrantDetailsList(state, access, grants).ListAsync,
            ["ListRetirableGrants"] = grants.ListRetirableAsync,
            ["RetireGrant"] = grants.RetireAsync,
            ["RevokeGrant"] = grants.RevokeAsync,
            ["CreateCustomKeyStore"] = storeSetup.CreateAsync,
            ["UpdateCustomKeyStore"] = storeSetup.UpdateAsync,
            ["DescribeCustomKeyStores"] = stores.DescribeAsync,
            ["ConnectCustomKeyStore"] = stores.ConnectAsync,
            ["DisconnectCustomKeyStore"] = stores.DisconnectAsync,
            ["DeleteCustomKeyStore"] = stores.DeleteAsync,
            ["ReplicateKey"] = regions.ReplicateAsync,
            ["UpdatePrimaryRegion"] = regions.UpdatePrimaryAsync,
            ["SendKey"] = partners.SendAsync,
            ["ReceiveKey"] = partners.ReceiveAsync,
            ["RestoreRecords"] = restores.RestoreAsync,
            ["CreateKmipClient"] = clients.CreateAsync,
            ["RenewKmipClient"] = clients.RenewAsync,
            ["RevokeKmipClient"] = clients.RevokeAsync,
            ["ListKmipClients"] = clients.ListAsync,
            ["CreateKmipKey"] = objects.CreateKeyAsync,
            ["ListKmipObjects"] = objects.ListAsync,
            ["DestroyKmipObject"] = objects.DestroyAsync,
            ["RestoreKmipObject"] = objects.RestoreAsync,
            ["RenameKmipObject"] = objects.RenameAsync,
            ["RevokeKmipObject"] = objects.RevokeAsync,
            ["ListKmipScopes"] = scopes.ListAsync,
            ["MoveKmipScope"] = scopes.MoveAsync,
        };
    }
}
