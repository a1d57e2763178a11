using System.IO.Compression;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class LocalLogsTests : EmptyDeployment
{
    [Theory]
    [InlineData(false, 2, 3, "234")]
    [InlineData(true, 2, 3, "234")]
    [InlineData(false, 8, 5, "89")]
    [InlineData(true, 8, 5, "89")]
    [InlineData(true, 11, 5, "")]
    public async Task ReadPiece_returns_only_the_bytes_that_exist_at_the_offset(bool isCompressed, long offset, int length, string content)
    {
        Put("plain", "0123456789");
        using (var compressed = new GZipStream(File.Create(At("compressed")), CompressionMode.Compress))
        {
            compressed.Write("0123456789"u8);
        }

        var piece = await LocalLogs.ReadPieceAsync(At(isCompressed ? "compressed" : "plain"), isCompressed, new("file", offset, length, 0), Cancel);

        Assert.Equal(content, string.Concat(piece.Select(letter => (char)letter)));
    }

    [Fact]
    public void Audit_log_is_listed_with_its_certificates_and_the_length_of_a_growing_segment()
    {
        var finished = Put($"hsms/{HsmA}/audit/segment-00000001.log.gz", "12");
        var growing = Put($"hsms/{HsmA}/audit/segment-00000002.log", "123");
        Assert.False(LocalLogs.HasAuditLog(Layout, First));
        var certificates = Put($"hsms/{HsmA}/audit/hsm.crt");
        Put(Layout.HsmSettings(First.Id), """{"other":1,"audit":2}""");

        List<(string, long?)> expected = [(certificates, null), (finished, null), (growing, 3L)];
        Assert.Equal(expected, LocalLogs.ListAuditFiles(Layout, First));
        Assert.True(LocalLogs.HasAuditLog(Layout, First));
        Assert.Equal("2", $"{LocalLogs.ReadAuditSettings(Layout, First)}");
    }

    [Fact]
    public async Task ReadPiece_skips_more_than_one_buffer_of_a_compressed_file()
    {
        using (var compressed = new GZipStream(File.Create(At("compressed")), CompressionMode.Compress))
        {
            compressed.Write(new byte[200_000]);
            compressed.Write("end"u8);
        }

        Assert.Equal("end"u8.ToArray(), await LocalLogs.ReadPieceAsync(At("compressed"), true, new("file", 200_000, 3, 0), Cancel));
    }

    [Fact]
    public void File_ends_with_the_day_in_its_name_or_else_with_its_last_change()
    {
        File.SetLastWriteTimeUtc(Put("segment"), Now.UtcDateTime);

        Assert.Equal(Now.AddDays(2).AddTicks(-1), LocalLogs.EndOf(Put("2030-01-02.0001.jsonl.gz")));
        Assert.Equal(Now, LocalLogs.EndOf(At("segment")));
    }
}
