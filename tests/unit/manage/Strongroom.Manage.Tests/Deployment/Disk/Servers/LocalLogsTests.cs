using System.IO.Compression;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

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

    [Fact]
    public void Trail_is_listed_with_each_form_before_its_marks_and_only_as_far_as_it_is_marked()
    {
        const string Mark = """
            {"log":"l","machine":"a","server":"","part":"p","bytes":3,"calls":1,"chain":"","changes":""}
            """;
        string[] forms = ["02.0001.changes.gz", "03.0001.jsonl.gz", "03.0001.jsonl.index"];
        string[] plain = ["04.0001.jsonl", "05.0001.jsonl", "06.0001.jsonl"];
        Array.ForEach([.. forms, .. plain], name => Put($"trail/2030-01-{name}", "12345"));
        Array.ForEach(["01", "02", "03", "04"], day => Put($"trail/2030-01-{day}.0001.marks", "damaged\n"));
        Put("trail/2030-01-05.0001.marks", Mark + "\n{\"cut");
        Put("trail/hsm.crt");

        var files = LocalLogs.ListCallFiles(At("trail"));

        var listed = files.Select(file => $"{Path.GetFileName(file.Item1)}:{file.Item2}");
        Assert.Equal(
            "hsm.crt: 01.0001.marks: 02.0001.changes.gz: 02.0001.marks: "
                + "03.0001.jsonl.gz: 03.0001.jsonl.index: 03.0001.marks: 04.0001.jsonl:0 04.0001.marks: "
                + $"05.0001.jsonl:3 05.0001.marks:{Mark.Length + 1}",
            string.Join(' ', listed).Replace("2030-01-", "", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("{\"log\":\"first\"}\n{\"log\":\"second\"}\n", "first")]
    [InlineData("{\"previous\":\"00\"}\n", null)]
    [InlineData("", null)]
    public void Id_of_a_log_is_read_from_its_first_mark(string marks, string? id)
    {
        var part = TrailPart.Parse(At("2030-01-01.0001.jsonl"))!;
        Assert.Null(LocalLogs.ReadLogId(part));

        Put(part.Marks, marks);

        Assert.Equal(id, LocalLogs.ReadLogId(part));
    }
}
