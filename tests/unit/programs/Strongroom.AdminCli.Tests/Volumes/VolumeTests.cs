using System.Text;
using Strongroom.AdminCli.Kms;
using Strongroom.Aws.Clients;
using Strongroom.Deployment;
using Strongroom.Volumes;

namespace Strongroom.AdminCli.Tests.Volumes;

public sealed class VolumeTests : IDisposable
{
    private static readonly VolumeHeader Header = new(
        "vol-00123456789abcdef",
        VolumeKind.Ext4,
        "arn:aws:kms:xx-central-1:123456789012:key/1",
        [1, 2, 3],
        IsFormatted: false
    );
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-volume-").FullName;

    [Fact]
    public void Written_header_is_read_back()
    {
        Write(Header);
        Assert.Equivalent(Header, VolumeHeader.Read(Volume));
        Write(Header with { IsFormatted = true, Kind = VolumeKind.Luks2 });
        Assert.Equivalent(Header with { IsFormatted = true, Kind = VolumeKind.Luks2 }, VolumeHeader.Read(Volume));
    }

    /// <summary>A power loss during the write must leave either the old or the new version.</summary>
    [Fact]
    public void One_byte_marks_a_volume_as_formatted()
    {
        Write(Header);
        var before = File.ReadAllBytes(Volume);
        Write(Header with { IsFormatted = true });
        Assert.Equal(1, before.Zip(File.ReadAllBytes(Volume)).Count(pair => pair.First != pair.Second));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("""{"strongroom_volume":1}""")]
    [InlineData("""{"strongroom_volume":"1"}""")]
    [InlineData("""{"strongroom_volume":1,"is_formatted":0,"id":"vol-1","kind":"ext5","key":"k","data_key":"AA=="}""")]
    [InlineData("""{"strongroom_volume":1,"is_formatted":0,"id":"vol-1","kind":"ext4","key":"k","data_key":"?"}""")]
    [InlineData("""{"strongroom_volume":{"a":{"b":1}}}""")]
    public void Read_refuses_a_file_that_is_not_a_volume(string text)
    {
        File.WriteAllBytes(Volume, [.. Encoding.UTF8.GetBytes(text), .. new byte[VolumeHeader.Size]]);
        Assert.EndsWith("is not a Strongroom volume.", Assert.Throws<VolumeException>(() => VolumeHeader.Read(Volume)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_refuses_a_directory()
    {
        Assert.Contains("is a directory", Assert.Throws<VolumeException>(() => VolumeHeader.Read(_folder)).Message, StringComparison.Ordinal);
        Assert.Contains("is a directory", Assert.Throws<VolumeException>(() => VolumeHeader.OpenLocked(_folder)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_refuses_a_volume_of_a_newer_release()
    {
        File.WriteAllBytes(Volume, [.. """{"strongroom_volume":2}"""u8, .. new byte[VolumeHeader.Size]]);
        Assert.Contains("newer release", Assert.Throws<VolumeException>(() => VolumeHeader.Read(Volume)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("64K", 65536L)]
    [InlineData("500M", 524288000L)]
    [InlineData("1G", 1073741824L)]
    [InlineData("2t", 2199023255552L)]
    public void Sizes_have_a_unit_letter(string text, long bytes) => Assert.Equal(bytes, VolumeCommand.ParseSize(text, "a"));

    [Theory]
    [InlineData("")]
    [InlineData("10")]
    [InlineData("G")]
    [InlineData("-1G")]
    [InlineData("0G")]
    [InlineData("1.5G")]
    [InlineData("1048576T")]
    [InlineData("10X")]
    [InlineData("99999999999999999999T")]
    public void Sizes_in_another_form_are_refused(string text) => Assert.Throws<RefusalException>(() => VolumeCommand.ParseSize(text, "a"));

    [Theory]
    [InlineData("/dev/null")]
    [InlineData("/dev/there-is-none")]
    public void Size_is_required_except_for_block_devices(string path) => Assert.Throws<RefusalException>(() => VolumeCommand.ParseSize(null, path));

    [Fact]
    public void Mounts_are_found_by_their_names()
    {
        string[] lines =
        [
            @"36 35 7:0 / /tmp/whole rw,relatime shared:1 master:2 - ext4 /dev/loop0 rw",
            @"37 35 7:0 /data /srv/my\040data rw,relatime - ext4 /dev/loop0 rw",
            @"38 35 7:1 / /mnt rw - ext4 /dev/loop1 rw",
            "short line",
        ];
        Assert.Equal(["/srv/my data", "/tmp/whole"], LoopDevices.ParseMounts(lines, "/dev/loop0"));
    }

    [Theory]
    [InlineData("/dev/null (deleted)", "/dev/loop1")]
    [InlineData("/dev/null", null)]
    [InlineData("/other/dev/null (deleted)", null)]
    public async Task Device_of_a_replaced_file_is_found_by_its_path(string backingFile, string? device)
    {
        Directory.CreateDirectory(Path.Combine(_folder, "loop0"));
        var used = Directory.CreateDirectory(Path.Combine(_folder, "loop1", "loop")).FullName;
        File.WriteAllText(Path.Combine(used, "backing_file"), backingFile + "\n");

        Assert.Equal(device, await LoopDevices.FindReplacedAsync("/dev/null", _folder));
    }

    [Fact]
    public async Task Mount_point_is_recognized_through_a_link()
    {
        var link = Path.Combine(_folder, "link");
        Directory.CreateSymbolicLink(link, "/proc");

        Assert.True(await LoopDevices.IsOneOfMountsAsync(link + "/", ["/sys", "/proc"]));
        Assert.False(await LoopDevices.IsOneOfMountsAsync(link, ["/sys"]));
        Assert.False(await LoopDevices.IsOneOfMountsAsync(Path.Combine(link, "missing"), ["/proc"]));
        File.Delete(link);
    }

    [Theory]
    [InlineData("""{"KeyId":"k","Plaintext":"+/8="}""")]
    [InlineData("""{"Plaintext":"\u002B\/8="}""")]
    public void Plaintext_is_read_from_every_JSON_form(string answer) =>
        Assert.Equal(new byte[] { 0xFB, 0xFF }, VolumeKeys.ParsePlaintext(Encoding.UTF8.GetBytes(answer)));

    [Fact]
    public void KMS_is_not_called_without_an_endpoint()
    {
        var refusal = Assert.Throws<KmsClientException>(() => KmsAccess.Read(name => name.StartsWith("AWS_ENDPOINT", StringComparison.Ordinal) ? null : "x"));
        Assert.Contains("AWS_ENDPOINT_URL is not set", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string Volume => Path.Combine(_folder, "volume");

    private void Write(VolumeHeader header)
    {
        using var file = File.OpenHandle(Volume, FileMode.OpenOrCreate, FileAccess.Write);
        header.Write(file, Volume);
    }
}
