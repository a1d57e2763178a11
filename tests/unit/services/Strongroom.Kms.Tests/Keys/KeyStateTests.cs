using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Kms.Keys;
using Strongroom.Kms.Records;
using Strongroom.Kms.Tests.ImportAndRotation;

namespace Strongroom.Kms.Tests.Keys;

/// <summary>
/// Each operation on a key in each state, written by hand from AWS's table of key states. Here a new replica is ready at once. So Creating is only for keys in
/// a customer's cluster, and there is no state Updating.
/// </summary>
public sealed class KeyStateTests(KmsWorld world)
{
    private const string Ok = "OK",
        Disabled = "DisabledException",
        State = "KMSInvalidStateException",
        No = "UnsupportedOperationException";

    // The operation, and its result for a key that is enabled, disabled, pending deletion, without material, or in a disconnected key store (null: key stores
    // have no such keys).
    private static readonly (string Operation, string Enabled, string Disabled, string Ending, string Empty, string? Unavailable)[] Rows =
    [
        ("Encrypt", Ok, Disabled, State, State, State),
        ("Decrypt", Ok, Disabled, State, State, State),
        ("ReEncrypt", Ok, Disabled, State, State, State),
        ("ReEncrypt to", Ok, Disabled, State, State, State),
        ("GenerateDataKey", Ok, Disabled, State, State, State),
        ("GenerateDataKeyWithoutPlaintext", Ok, Disabled, State, State, State),
        ("GenerateDataKeyPair", Ok, Disabled, State, State, State),
        ("GenerateDataKeyPairWithoutPlaintext", Ok, Disabled, State, State, State),
        ("Sign", Ok, Disabled, State, State, null),
        ("Verify", Ok, Disabled, State, State, null),
        ("GenerateMac", Ok, Disabled, State, State, null),
        ("VerifyMac", Ok, Disabled, State, State, null),
        ("DeriveSharedSecret", Ok, Disabled, State, State, null),
        ("Encapsulate", Ok, Disabled, State, State, null),
        ("Decapsulate", Ok, Disabled, State, State, null),
        ("GetPublicKey", Ok, Ok, State, State, null),
        ("CreateGrant", Ok, Disabled, State, State, Ok),
        ("DisableKey", Ok, Ok, State, State, Ok),
        ("EnableKey", Ok, Ok, State, State, Ok),
        ("EnableKeyRotation", Ok, Disabled, State, No, No),
        ("DisableKeyRotation", Ok, Disabled, State, No, No),
        ("RotateKeyOnDemand", Ok, Disabled, State, State, No),
        ("GetKeyRotationStatus", Ok, Ok, Ok, Ok, No),
        ("ListKeyRotations", Ok, Ok, Ok, Ok, No),
        ("GetParametersForImport", No, No, State, Ok, No),
        ("ImportKeyMaterial", No, No, State, "InvalidImportTokenException", No),
        ("DeleteImportedKeyMaterial", No, No, No, Ok, No),
        ("CancelKeyDeletion", State, State, Ok, State, State),
        ("CreateAlias", Ok, Ok, State, Ok, Ok),
        ("UpdateAlias", Ok, Ok, State, Ok, Ok),
        ("UpdateAlias from", Ok, Ok, Ok, Ok, Ok),
        ("DeleteAlias", Ok, Ok, Ok, Ok, Ok),
        ("TagResource", Ok, Ok, State, Ok, Ok),
        ("UntagResource", Ok, Ok, State, Ok, Ok),
        ("UpdateKeyDescription", Ok, Ok, State, Ok, Ok),
        ("ReplicateKey", Ok, Disabled, State, State, null),
        ("UpdatePrimaryRegion", Ok, Disabled, State, State, null),
        ("DescribeKey", Ok, Ok, Ok, Ok, Ok),
        ("GetKeyLastUsage", Ok, Ok, Ok, Ok, Ok),
        ("GetKeyPolicy", Ok, Ok, Ok, Ok, Ok),
        ("PutKeyPolicy", Ok, Ok, Ok, Ok, Ok),
        ("ListKeyPolicies", Ok, Ok, Ok, Ok, Ok),
        ("ListResourceTags", Ok, Ok, Ok, Ok, Ok),
        ("ListGrants", Ok, Ok, Ok, Ok, Ok),
        ("RevokeGrant", Ok, Ok, Ok, "NotFoundException", Ok), // without material there can be no grant
        ("RetireGrant", Ok, Ok, Ok, "NotFoundException", Ok),
        ("ListAliases", Ok, Ok, Ok, Ok, Ok),
        ("ScheduleKeyDeletion", Ok, Ok, State, Ok, Ok),
    ];

    public static TheoryData<string> Operations => [.. Names];

    internal static IEnumerable<string> Names => Rows.Select(row => row.Operation);

    [Theory]
    [MemberData(nameof(Operations))]
    public async Task Operations_work_in_the_key_states_that_AWS_documents(string operation)
    {
        var (_, enabled, disabled, ending, empty, _) = Rows.Single(row => row.Operation == operation);
        Assert.Equal(
            (enabled, disabled, ending, empty),
            (
                await TryAsync(operation),
                await TryAsync(operation, "DisableKey"),
                await TryAsync(operation, "ScheduleKeyDeletion"),
                await TryAsync(operation, imported: true)
            )
        );
    }

    /// <summary>Every row with a key whose custom key store is not connected; the last one schedules its deletion.</summary>
    /// <param name="world">the KMS</param>
    /// <param name="key">of a store that is still connected</param>
    /// <param name="disconnect">ends the connection</param>
    internal static async Task CheckUnavailableAsync(KmsWorld world, string key, Func<Task> disconnect)
    {
        var rows = Rows.Where(row => row.Unavailable is not null).ToArray();
        var requests = new List<JsonObject>();
        foreach (var row in rows)
        {
            requests.Add(await KeyRequests.MakeAsync(world, row.Operation, key));
        }

        await disconnect();
        var results = new List<(string, string?)>();
        foreach (var (row, request) in rows.Zip(requests))
        {
            results.Add((row.Operation, (await world.CallAsync(KeyRequests.NameOf(row.Operation), request)).Result));
        }

        Assert.Equal(rows.Select(row => (row.Operation, row.Unavailable)), results);
    }

    [Fact]
    public void Key_can_only_be_read_until_its_cluster_has_created_it()
    {
        var key = new KeyRecord
        {
            Account = "1",
            Region = "xx-east-1",
            Id = "a",
            Created = default,
            Spec = "SYMMETRIC_DEFAULT",
            Usage = "ENCRYPT_DECRYPT",
            Policy = "",
            DeletionWait = 0,
        };
        Assert.Equal(KeyState.Creating, KeyStates.Of(key));
        KeyStates.Require(key, KeyNeed.None);
        Assert.Contains("is creating", Assert.Throws<AwsException>(() => KeyStates.Require(key, KeyNeed.NotEnding)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Material_is_imported_and_deleted_in_the_key_states_that_AWS_documents()
    {
        var material = RandomNumberGenerator.GetBytes(32);
        var key = await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" });
        var named = new JsonObject { ["KeyId"] = key };
        foreach (var (before, state) in ((string?, string)[])[(null, "Enabled"), ("DisableKey", "Disabled")])
        {
            Assert.Equal(Ok, (await ImportTests.ImportAsync(world, key, material)).Result);
            Assert.Equal(Ok, before is null ? Ok : (await world.CallAsync(before, named.DeepClone().AsObject())).Result);
            Assert.Equal(Ok, (await ImportTests.ImportAsync(world, key, material)).Result);
            Assert.Equal(state, await StateAsync(key));
            Assert.Equal(Ok, (await world.CallAsync("DeleteImportedKeyMaterial", named.DeepClone().AsObject())).Result);
            Assert.Equal("PendingImport", await StateAsync(key));
        }

        // While the key is pending deletion, material can be deleted but not imported.
        Assert.Equal(Ok, (await ImportTests.ImportAsync(world, key, material)).Result);
        Assert.Equal(Ok, (await world.CallAsync("ScheduleKeyDeletion", named.DeepClone().AsObject())).Result);
        Assert.Equal(State, (await world.CallAsync("GetParametersForImport", await KeyRequests.MakeAsync(world, "GetParametersForImport", key))).Result);
        Assert.Equal(Ok, (await world.CallAsync("DeleteImportedKeyMaterial", named.DeepClone().AsObject())).Result);
        Assert.Equal("PendingDeletion", await StateAsync(key));
        Assert.Equal(Ok, (await world.CallAsync("CancelKeyDeletion", named.DeepClone().AsObject())).Result);
        Assert.Equal("PendingImport", await StateAsync(key));
    }

    [Fact]
    public async Task Disabled_key_decrypts_its_ciphertexts_after_it_is_enabled_again()
    {
        var key = await world.KeyAsync();
        var blob = (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;
        foreach (
            var (operation, result) in ((string, string)[])
                [("DisableKey", Disabled), ("EnableKey", Ok), ("ScheduleKeyDeletion", State), ("CancelKeyDeletion", Disabled), ("EnableKey", Ok)]
        )
        {
            Assert.Equal(Ok, (await world.CallAsync(operation, new JsonObject { ["KeyId"] = key })).Result);
            Assert.Equal(result, (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() })).Result);
        }
    }

    private async Task<string> StateAsync(string key) =>
        (await world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key })).Ok["KeyMetadata"]!["KeyState"]!.GetValue<string>();

    private async Task<string> TryAsync(string operation, string? before = null, bool imported = false)
    {
        var key = await KeyRequests.KeyForAsync(world, operation, new JsonObject { ["MultiRegion"] = true, ["Origin"] = imported ? "EXTERNAL" : "AWS_KMS" });
        var request = await KeyRequests.MakeAsync(world, operation, key);
        if (before is not null)
        {
            Assert.Equal(Ok, (await world.CallAsync(before, new JsonObject { ["KeyId"] = key })).Result);
        }

        return (await world.CallAsync(KeyRequests.NameOf(operation), request)).Result;
    }
}
