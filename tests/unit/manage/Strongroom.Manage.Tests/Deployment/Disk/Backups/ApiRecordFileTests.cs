using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class ApiRecordFileTests : EmptyDeployment
{
    [Fact]
    public void Only_one_server_can_have_the_file_open()
    {
        using (ApiFile.Open(Layout))
        {
            Refused("could not be locked", () => ApiFile.Open(Layout).Dispose());
        }

        using var next = ApiFile.Open(Layout);
        Assert.Empty(next.Current.Backups);
    }

    [Theory]
    [InlineData(0, "is incomplete", false)]
    [InlineData(ApiRecord.CurrentFormat + 1, "this version knows", true)]
    public void Other_format_is_refused_and_leaves_no_lock(int format, string cause, bool isNewer)
    {
        var file = new ApiRecordFile(Layout);
        file.Write(ApiRecord.Empty with { Format = format });

        var refusal = Assert.Throws<RefusalException>(() => ApiFile.Open(Layout));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(isNewer, refusal.Problem == Problem.NewerFormat);
        Assert.Null(Record.Exception(() => file.Lock().Dispose()));
    }

    [Fact]
    public void File_is_refused_when_it_lacks_a_list_or_is_too_large()
    {
        var file = new ApiRecordFile(Layout);
        foreach (var list in new[] { "clusters", "backups" })
        {
            Put(Layout.ApiFile, $$"""{"format":1,"{{list}}":[]}""");
            Assert.Throws<RefusalException>(() => file.Read());
        }

        using (var large = File.Create(Layout.ApiFile))
        {
            large.SetLength((64 << 20) + 1);
        }

        Refused("is larger than", () => file.Read());
    }

    [Fact]
    public void Replaced_accounts_are_read_as_they_were_written()
    {
        var file = new ApiRecordFile(Layout);

        file.WriteReplacedAccounts(["111122223333", "444455556666"]);

        Assert.Equal("111122223333 444455556666", string.Join(' ', file.ReadReplacedAccounts()!));
    }

    [Fact]
    public void Invalid_JSON_is_refused_with_the_path_of_its_file()
    {
        var path = Put(Layout.ApiFile, "{");
        var cache = new ParsedFile<ApiRecord>(ApiJson.Default.ApiRecord);

        Refused($"{path} can't be read", () => new ApiRecordFile(Layout).Read());
        Refused($"{path} can't be read", () => VersionedFile.Read(path, cache));
        Assert.Equal($"{path} is incomplete.", VersionedFile.Unusable(path, format: 1, newestFormat: 1).Message);
    }

    [Fact]
    public void Lock_creates_a_missing_folder()
    {
        new ApiRecordFile(new(At("new"))).Lock().Dispose();

        Assert.Equal("cloudhsm-api.json.lock", Names("new"));
    }
}
