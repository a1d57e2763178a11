using Strongroom.Volumes;

namespace Strongroom.Manage.Tests.Volumes;

public sealed class DraftFileTests : IDisposable
{
    private const long Size = 4 << 20;
    private static readonly VolumeHeader Header = new(
        "vol-00123456789abcdef",
        VolumeKind.Ext4,
        "arn:aws:kms:xx-central-1:123456789012:key/1",
        [1, 2, 3],
        IsFormatted: false
    );
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-draft-").FullName;

    private string Target => Path.Combine(_folder, "volume");

    [Fact]
    public void File_gets_its_name_when_it_is_complete()
    {
        using (var draft = new DraftFile(Target, Size))
        {
            Assert.False(File.Exists(Target));
            draft.Finish(Header);
        }

        Assert.Equal([Target], Directory.GetFiles(_folder));
        Assert.Equal(Size, new FileInfo(Target).Length);
        Assert.Equivalent(Header, VolumeHeader.Read(Target));
    }

    [Fact]
    public void Unfinished_file_is_deleted_on_disposal_or_by_the_next_attempt()
    {
        new DraftFile(Target, Size).Dispose();
        Assert.Empty(Directory.GetFiles(_folder));
        File.WriteAllText(Target + ".unfinished", "of a killed command");
        using var draft = new DraftFile(Target, Size);
        Assert.Equal(Size, new FileInfo(draft.Path).Length);
    }

    [Fact]
    [SystemTest("a file system that limits the size of files, such as ext4")]
    public void Size_above_the_file_system_limit_is_refused_with_a_message()
    {
        Assert.SkipWhen(TakesAnySize(), "this file system allows files of any size");
        var refusal = Assert.Throws<VolumeException>(() => new DraftFile(Target, long.MaxValue));
        Assert.Contains("its file system does not allow files of that size", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_folder));

        bool TakesAnySize()
        {
            var probe = Path.Combine(_folder, "probe");
            try
            {
                using var file = new FileStream(probe, FileMode.CreateNew);
                file.SetLength(long.MaxValue);
                return true;
            }
            catch (ArgumentOutOfRangeException)
            {
                return false;
            }
            finally
            {
                File.Delete(probe);
            }
        }
    }

    [Fact]
    public void Two_commands_cannot_create_the_same_file()
    {
        using var draft = new DraftFile(Target, Size);
        Assert.Contains("Another command is using", Assert.Throws<VolumeException>(() => new DraftFile(Target, Size)).Message, StringComparison.Ordinal);
        Assert.True(File.Exists(draft.Path));
    }

    [Fact]
    public void Existing_file_is_not_replaced()
    {
        File.WriteAllText(Target, "mine");
        Assert.Contains("already exists", Assert.Throws<VolumeException>(() => new DraftFile(Target, Size)).Message, StringComparison.Ordinal);
        Assert.Equal("mine", File.ReadAllText(Target));
        Assert.Single(Directory.GetFiles(_folder));
    }

    [Fact]
    public void Finish_does_not_replace_a_file_that_was_created_meanwhile()
    {
        using (var draft = new DraftFile(Target, Size))
        {
            File.WriteAllText(Target, "mine");
            Assert.Contains("already exists", Assert.Throws<VolumeException>(() => draft.Finish(Header)).Message, StringComparison.Ordinal);
        }

        Assert.Equal("mine", File.ReadAllText(Target));
        Assert.Single(Directory.GetFiles(_folder));
    }

    [Fact]
    public void Volume_larger_than_the_disk_is_refused_with_the_reason()
    {
        var refusal = Assert.Throws<VolumeException>(() => new DraftFile(Target, new DriveInfo(_folder).AvailableFreeSpace + (1L << 40)));
        Assert.Contains("MiB free", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_folder));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
