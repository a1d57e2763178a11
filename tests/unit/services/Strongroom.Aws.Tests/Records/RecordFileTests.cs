using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Tests.Records;

public sealed class RecordFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly DeploymentRecords _records;
    private readonly string _file;

    public RecordFileTests()
    {
        (_records, _file) = (new(_folder.Path), Path.Combine(_folder.Path, DeploymentRecords.FileName));
        Set("large", new string('x', 300_000));
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Change_of_a_large_file_writes_only_the_change_and_other_processes_read_it()
    {
        var (other, before) = (new DeploymentRecords(_folder.Path), File.ReadAllBytes(_file));
        other.Read();

        Set("small", "1");

        var after = File.ReadAllBytes(_file);
        Assert.Equal(before, after[..before.Length]);
        Assert.InRange(after.Length - before.Length, 1, 200);
        Assert.Equal("1", Setting.Read(other.ReadNewest(), "small"));
    }

    [Fact]
    public void File_is_rewritten_before_it_triples()
    {
        foreach (var letter in "abcdef")
        {
            Set("large", new string(letter, 300_000));
            Assert.InRange(new FileInfo(_file).Length, 300_000, 700_000);
        }
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(4, false)]
    [InlineData(40, false)]
    [InlineData(0, true)]
    [InlineData(40, true)]
    public void Interrupted_write_is_ignored_and_replaced(int written, bool restIsZero)
    {
        Set("kept", "1");
        var end = (int)new FileInfo(_file).Length;
        Set("torn", "1");
        var content = File.ReadAllBytes(_file);
        content.AsSpan(end + written).Clear();
        File.WriteAllBytes(_file, restIsZero ? content : content[..(end + written)]);

        new DeploymentRecords(_folder.Path).Change(all => Setting.Write(all, "next", "1"));

        Assert.Equal(["kept", "large", "next"], new DeploymentRecords(_folder.Path).Read().All(Setting.Kind).Select(setting => setting.Name));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damage_before_the_last_change_is_refused(bool isInFirstFrame)
    {
        Set("first", "1");
        var end = (int)new FileInfo(_file).Length;
        Set("second", "1");
        var content = File.ReadAllBytes(_file);
        content[isInFirstFrame ? 100 : end - 1] ^= 1;
        File.WriteAllBytes(_file, content);

        Assert.Contains("was changed", Assert.Throws<IdentityException>(new DeploymentRecords(_folder.Path).Read).Message, StringComparison.Ordinal);
    }

    private void Set(string name, string value) => _records.Change(all => Setting.Write(all, name, value));
}
