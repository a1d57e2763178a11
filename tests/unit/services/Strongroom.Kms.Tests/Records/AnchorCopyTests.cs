using Strongroom.Crypto;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Kms.Tests.Records;

/// <summary>Somebody puts back an older copy of the KMS's whole folder, including its anchor.</summary>
public sealed class AnchorCopyTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly SecretBuffer _anchorKey = SecretBuffer.Random(32);
    private readonly ClusterKeys _keys = new(new StoreClusterId("cluster-testtesttes"));

    public AnchorCopyTests() => _keys.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string AnchorCopy => _folder.File("kms-anchor");

    [Theory]
    [InlineData("nothing")]
    [InlineData("the anchor's copy is missing")]
    [InlineData("the anchor's copy is incomplete")]
    [InlineData("the anchor's copy is older")]
    [InlineData("the older folder has no anchor")]
    public async Task Older_folder_needs_an_acceptance_each_time(string fault)
    {
        await ChangeAsync();
        CopyRecords("kms", "older");
        await ChangeAsync();
        await ChangeAsync();
        Cause(fault);
        await (await OpenAsync()).DisposeAsync();

        for (var round = 0; round < 2; round++)
        {
            Directory.Delete(_folder.File("kms"), recursive: true);
            CopyRecords("older", "kms");
            Assert.EndsWith("store accept", (await Assert.ThrowsAsync<StoreException>(OpenAsync)).Message, StringComparison.Ordinal);

            var older = new OlderRecords(_folder.File("kms"));
            older.Approve(RepairApproval.Compute(_keys, OlderRecords.StatementOf(older.Found!)));
            await (await OpenAsync()).DisposeAsync();
            await ChangeAsync();
        }
    }

    [Fact]
    public async Task Newest_folder_is_served_again_after_an_older_one_was_refused()
    {
        await ChangeAsync();
        CopyRecords("kms", "older");
        await ChangeAsync();
        Directory.Move(_folder.File("kms"), _folder.File("newest"));
        CopyRecords("older", "kms");
        await Assert.ThrowsAsync<StoreException>(OpenAsync);
        File.Delete(_folder.File("kms/records/anchor"));
        await Assert.ThrowsAsync<StoreException>(OpenAsync);

        Directory.Delete(_folder.File("kms"), recursive: true);
        Directory.Move(_folder.File("newest"), _folder.File("kms"));
        await ChangeAsync();
    }

    public void Dispose()
    {
        _keys.Dispose();
        _anchorKey.Dispose();
        _folder.Dispose();
    }

    private void Cause(string fault)
    {
        switch (fault)
        {
            case "the anchor's copy is missing":
                File.Delete(AnchorCopy);
                break;
            case "the anchor's copy is incomplete":
                File.WriteAllText(AnchorCopy, "");
                break;
            case "the anchor's copy is older":
                File.Copy(_folder.File("older/records/anchor"), AnchorCopy, overwrite: true);
                break;
            case "the older folder has no anchor":
                File.Delete(_folder.File("older/records/anchor"));
                break;
        }
    }

    private Task<RecordStore> OpenAsync() =>
        new RecordOpening(_folder.File("kms/records"), null, _keys, 0, _anchorKey, AnchorCopy, TimeProvider.System).OpenAsync(Cancel);

    private async Task ChangeAsync()
    {
        await using var records = await OpenAsync();
        await records.ChangeAsync(
            set =>
            {
                set.Put(new AliasRecord("account", "region", "alias/any", "key", default, default));
                return true;
            },
            Cancel
        );
    }

    private void CopyRecords(string from, string to)
    {
        var target = Directory.CreateDirectory(_folder.File($"{to}/records")).FullName;
        Array.ForEach(Directory.GetFiles(_folder.File($"{from}/records")), file => File.Copy(file, Path.Combine(target, Path.GetFileName(file))));
    }
}
