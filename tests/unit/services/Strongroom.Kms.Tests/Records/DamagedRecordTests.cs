using System.Text.Json.Nodes;
using Microsoft.Data.Sqlite;
using Strongroom.Client;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Records;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.Records;

/// <summary>The KMS continues without a damaged record once admins have agreed, and restores the record from a copy.</summary>
[SystemTest(Needs.Processes)]
public sealed class DamagedRecordTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();

    private string KmsFolder => Path.Combine(_world.Folder, "kms");

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task A_damaged_key_is_set_aside_and_restored_while_the_others_are_used()
    {
        var (damaged, other) = (await _world.KeyAsync(), await _world.KeyAsync());
        var blob = (await EncryptAsync(damaged)).Ok["CiphertextBlob"]!;
        byte[] whole = [];
        await _world.RestartAsync(() => whole = Damage(Path.Combine(KmsFolder, "records", "kms.db"), $"keys/{KmsWorld.Region}/{damaged}"), serves: false);
        var records = new DamagedRecords(KmsFolder);
        var cause = $"'keys/{KmsWorld.Region}/{damaged}' is damaged";
        await Waiting.UntilAsync(() => _world.Kms.Status.Text.Contains(cause, StringComparison.Ordinal));

        // An approval of something else does not count.
        records.Approve((await ApproveAsync("go on without anything")).Span);
        Assert.False((await EncryptAsync(other)).Result == "OK");
        records.Approve((await ApproveAsync(DamagedRecords.StatementOf(records.Found!))).Span);
        await Waiting.UntilAsync(async () => (await EncryptAsync(other)).Result == "OK");
        Assert.Equal("NotFoundException", (await EncryptAsync(damaged)).Result);
        await _world.RestartAsync();
        var setAside = Assert.Single(new SetAsideRecords(KmsFolder, _world.Kms.Records).Read());
        Assert.Equal($"keys/{KmsWorld.Region}/{damaged}", setAside);

        var request = new JsonObject { ["Records"] = new JsonArray(new JsonObject { ["Path"] = setAside, ["Content"] = Convert.ToBase64String(whole) }) };
        var statement = (await _world.CallAsync("RestoreRecords", request)).Ok["Statement"]!.GetValue<string>();
        request["Approval"] = Convert.ToBase64String((await ApproveAsync("restore something else")).Span);
        Assert.Equal("AccessDeniedException", (await _world.CallAsync("RestoreRecords", request)).Result);
        request["Approval"] = Convert.ToBase64String((await ApproveAsync(statement)).Span);
        Assert.Equal("OK", (await _world.CallAsync("RestoreRecords", request)).Result);
        Assert.Equal("aGk=", (await _world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() })).Ok["Plaintext"]!.GetValue<string>());
        Assert.Equal("AlreadyExistsException", (await _world.CallAsync("RestoreRecords", request)).Result);
    }

    private Task<Answer> EncryptAsync(string key) => _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" });

    private Task<ReadOnlyMemory<byte>> ApproveAsync(string statement) => ApproveAsync(_world, statement);

    internal static async Task<ReadOnlyMemory<byte>> ApproveAsync(KmsWorld world, string statement)
    {
        await using var control = new ControlClient(Path.Combine(world.Hsm.State, "control.sock"));
        return await control.ApproveRepairAsync(statement, [new WireAdminWord("admin", "adminpassword"u8.ToArray(), null)]);
    }

    // Changes a byte of a record, and returns the record as it was.
    internal static byte[] Damage(string database, string path)
    {
        using var connection = new SqliteConnection($"Data Source={database};Pooling=False");
        connection.Open();
        using var read = connection.CreateCommand();
        read.CommandText = "SELECT value FROM records WHERE path=$path";
        read.Parameters.AddWithValue("$path", path);
        var whole = (byte[])read.ExecuteScalar()!;
        using var write = connection.CreateCommand();
        write.CommandText = "UPDATE records SET value=$value WHERE path=$path";
        write.Parameters.AddWithValue("$path", path);
        write.Parameters.AddWithValue("$value", (byte[])[.. whole[..^1], (byte)(whole[^1] ^ 1)]);
        Assert.Equal(1, write.ExecuteNonQuery());
        return whole;
    }
}
