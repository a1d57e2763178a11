using System.Text.Json.Nodes;
using Strongroom.Kmip;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Records;
using Strongroom.Kms.Tests.Records;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

[SystemTest(Needs.Processes)]
public sealed class KmipRepairTests : IAsyncLifetime
{
    private const string Lost = "kmip-objects/1";

    private static readonly Ttlv Id = Ttlv.Of(KmipTag.UniqueIdentifier, "1");

    private readonly KmsWorld _world = new();

    private string KmsFolder => Path.Combine(_world.Folder, "kms");

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Object_that_is_set_aside_blocks_only_its_scope_and_keeps_its_KMS_key()
    {
        using KmipUser owner = await KmipUser.CreateAsync(_world),
            other = await KmipUser.CreateAsync(_world);
        await SetAsideAsync(owner);
        await other.RegisterAsync();
        await _world.RestartAsync();
        foreach (var (user, result) in new[] { (other, "OK"), (owner, "GeneralFailure") })
        {
            await user.ExpectAsync(result, Operation.Locate);
            await user.ExpectAsync(result, Operation.Create, NewKey(Named("master")));
            await user.ExpectAsync(result, Operation.Import, Imported("1", Secret));
            var move = await _world.CallAsync("MoveKmipScope", new() { ["Scope"] = user.Name, ["KeyId"] = await _world.KeyAsync() });
            Assert.Equal(result == "OK", move.Result == "OK");
        }

        _ = (await _world.CallAsync("RevokeKmipClient", new() { ["ClientName"] = owner.Name })).Ok;
        Assert.Contains(Lost, (await _world.CallAsync("ScheduleKeyDeletion", new() { ["KeyId"] = owner.Key })).Message, StringComparison.Ordinal);

        // A damaged list of scopes must not make the server trust a wrong scope.
        var scopes = Path.Combine(KmsFolder, "kmip-scopes");
        await _world.RestartAsync(() => File.WriteAllText(scopes, File.ReadAllText(scopes).Replace(owner.Name, "wrong", StringComparison.Ordinal)));
        await other.ExpectAsync("GeneralFailure", Operation.Locate);
        new SetAsideRecords(KmsFolder, null).Forget([Lost]);
        _ = (await _world.CallAsync("ScheduleKeyDeletion", new() { ["KeyId"] = owner.Key })).Ok;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Object_returns_when_another_scope_has_imported_its_identifier(bool isGivenUp)
    {
        using KmipUser owner = await KmipUser.CreateAsync(_world),
            other = await KmipUser.CreateAsync(_world);
        var whole = await SetAsideAsync(owner);
        new SetAsideRecords(KmsFolder, null).Forget(isGivenUp ? [Lost] : []);
        var ofOther = new byte[Secret.Length];
        await other.ExpectAsync("OK", Operation.Import, Imported("1", ofOther));

        var request = new JsonObject { ["Records"] = new JsonArray(new JsonObject { ["Path"] = Lost, ["Content"] = Convert.ToBase64String(whole) }) };
        var statement = (string)(await _world.CallAsync("RestoreRecords", request)).Ok["Statement"]!;
        request["Approval"] = Convert.ToBase64String((await DamagedRecordTests.ApproveAsync(_world, statement)).Span);
        for (var run = 0; run < 2; run++)
        {
            _ = (await _world.CallAsync("RestoreRecords", request)).Ok;
            Assert.Equal(Secret, await owner.GetAsync(Id));
            Assert.Equal(ofOther, await other.GetAsync(Id));
            Assert.Equal(["1"], await owner.LocateAsync());
        }
    }

    // Returns the record as a backup has it.
    private async Task<byte[]> SetAsideAsync(KmipUser owner)
    {
        await owner.ExpectAsync("OK", Operation.Import, Imported("1", Secret));
        byte[] whole = [];
        await _world.RestartAsync(() => whole = DamagedRecordTests.Damage(Path.Combine(KmsFolder, "records", "kms.db"), Lost), serves: false);
        var damaged = new DamagedRecords(KmsFolder);
        await Waiting.UntilAsync(() => damaged.Found is not null);
        damaged.Approve((await DamagedRecordTests.ApproveAsync(_world, DamagedRecords.StatementOf(damaged.Found!))).Span);
        await _world.RestartAsync();
        return whole;
    }
}
