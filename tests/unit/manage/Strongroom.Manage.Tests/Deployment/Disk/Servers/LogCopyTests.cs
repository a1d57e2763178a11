using System.IO.Compression;
using System.Text;
using Strongroom.Audit;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class LogCopyTests : EmptyDeployment
{
    [Theory]
    [InlineData(0, "01.0001.jsonl.gz 01.0001.marks 02.0001.changes.gz 02.0001.marks 03.0001.jsonl")]
    [InlineData(1, "01.0001.marks 02.0001.changes.gz 02.0001.marks 03.0001.jsonl")]
    [InlineData(2, "02.0001.marks 03.0001.jsonl")]
    public void Expire_deletes_old_parts_but_keeps_the_marks_of_the_last_one(int days, string left)
    {
        foreach (var name in "01.0001.jsonl.gz 01.0001.marks 02.0001.changes.gz 02.0001.marks 03.0001.jsonl".Split(' '))
        {
            Put($"copies/trail-a/2030-01-{name}");
        }

        LogCopy.Expire(At("copies"), written => written < Now.AddDays(days));

        Assert.Equal(left, Names("copies/trail-a").Replace("2030-01-", "", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Append_continues_inside_a_piece_and_stops_at_a_gap()
    {
        var copy = LogCopy.Create(At("copies"), "trail-a");
        Put("copies/trail-a/file", "012");

        await copy.AppendAsync("file", [new("file", 0, 2, 0), new("file", 2, 3, 0), new("file", 5, 2, 0), new("file", 8, 2, 0)], DownloadAsync, Cancel);
        await copy.AppendAsync("late", [new("late", 2, 3, 0)], DownloadAsync, Cancel);

        Assert.Equal(("0123456", "file"), (Text("copies/trail-a/file"), Names("copies/trail-a")));
        Assert.Equal((7L, 0L), (copy.LengthOf("file"), copy.LengthOf("late")));
    }

    [Fact]
    public async Task Add_discards_an_earlier_draft_and_shows_only_a_complete_file()
    {
        var copy = LogCopy.Create(At("copies"), "trail-a");
        await Assert.ThrowsAsync<IOException>(() => copy.AddAsync("file", [new("file", 0, 4, 4)], _ => throw new IOException(), Cancel));
        Assert.False(copy.Has("file"));
        Put("copies/trail-a/file.draft", "xx");

        await copy.AddAsync("file", [new("file", 0, 4, 4)], DownloadAsync, Cancel);

        Assert.Equal(("0123", "file"), (Text("copies/trail-a/file"), Names("copies/trail-a")));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("copies/trail-a/file")));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("copies/trail-a")));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("copies")));
    }

    [Fact]
    public void Parts_are_listed_by_their_form()
    {
        var copy = LogCopy.Create(At("copies"), "trail-a");
        Assert.Equal("", copy.FindLastExpired());
        foreach (var name in "01.0001.marks 02.0001.marks 03.0001.changes.gz 04.0001.jsonl.gz 05.0001.jsonl 06.0001.marks".Split(' '))
        {
            Put($"copies/trail-a/2030-01-{name}");
        }

        Assert.Equal("2030-01-02.0001", copy.FindLastExpired());
        Assert.Equal(["2030-01-04.0001", "2030-01-05.0001"], copy.ListUnthinnedParts());
    }

    [Theory]
    [InlineData(3, 0, "01 02 03")]
    [InlineData(3, 1, "02 03")]
    [InlineData(2, 0, "02 03")]
    [InlineData(0, 0, "03")]
    public void Trim_deletes_the_oldest_parts_until_the_copy_fits_but_never_the_newest(int parts, int fewerBytes, string left)
    {
        foreach (var day in new[] { "01", "02", "03" })
        {
            PutPart("copy", day, "jsonl marks");
            PutPart("archive", day, "jsonl.gz marks");
        }

        var partSize = new DirectoryInfo(At("copy")).GetFiles().Sum(file => file.Length) / 3;

        new LogCopy(At("copy")).Trim(new FolderArchive(At("archive")), (parts * partSize) - fewerBytes);

        Assert.Equal(string.Join(' ', left.Split(' ').Select(day => $"2030-01-{day}.0001.jsonl 2030-01-{day}.0001.marks")), Names("copy"));
    }

    [Theory]
    [InlineData("jsonl", "jsonl.gz", "", true)]
    [InlineData("jsonl", "jsonl.gz", "2030-01-01.0001.jsonl.gz", false)]
    [InlineData("jsonl", "jsonl.gz", "2030-01-01.0001.marks", false)]
    [InlineData("jsonl", "jsonl.gz", "other marks", false)]
    [InlineData("jsonl", "jsonl.gz", "damaged", false)]
    [InlineData("changes.gz", "changes.gz", "", true)]
    [InlineData("changes.gz", "jsonl.gz", "", true)]
    [InlineData("changes.gz jsonl", "changes.gz", "", false)]
    [InlineData("changes.gz jsonl.gz", "changes.gz", "", false)]
    public void Trim_deletes_a_part_only_when_the_repository_has_all_of_it(string own, string stored, string fault, bool isDeleted)
    {
        PutPart("copy", "01", $"{own} marks", machine: fault == "other marks" ? "b" : "a");
        PutPart("copy", "02", "jsonl");
        PutPart("archive", "01", $"{stored} marks", isDamaged: fault == "damaged");
        var before = Names("copy");

        new LogCopy(At("copy")).Trim(new FolderArchive(At("archive"), unfinished: fault), maxBytes: 0);

        Assert.Equal(isDeleted ? "2030-01-02.0001.jsonl" : before, Names("copy"));
    }

    [Fact]
    public void Compressed_form_replaces_the_plain_one_only_when_it_matches_the_marks()
    {
        PutPart("copy", "01", "jsonl jsonl.gz marks");
        PutPart("copy", "02", "jsonl jsonl.gz marks", isDamaged: true);
        PutPart("copy", "03", "jsonl");

        new LogCopy(At("copy")).DeleteDuplicateForms();

        Assert.Equal(
            "01.0001.jsonl.gz 01.0001.marks 02.0001.jsonl 02.0001.marks 03.0001.jsonl",
            Names("copy").Replace("2030-01-", "", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Expire_stops_at_a_part_that_was_signed_later_than_its_name_says()
    {
        PutPart("copies/trail-a", "01", "jsonl marks");
        PutPart("copies/trail-a", "02", "jsonl marks");
        PutPart("copies/trail-b", "01", "jsonl.gz jsonl.index marks");
        var head = new AuditHead("cluster", "trail-a", 0, 1, default, Now.AddDays(9), new byte[1]);
        var signature = new MarkSignature(default, "hsm-a", head);
        File.AppendAllText(At("copies/trail-a/2030-01-01.0001.marks"), signature.Text + "\n");
        var before = Names("copies/trail-a");

        LogCopy.Expire(At("copies"), written => written < Now.AddDays(5));

        Assert.Equal((before, "2030-01-01.0001.marks"), (Names("copies/trail-a"), Names("copies/trail-b")));
    }

    [Fact]
    public void Expire_holds_the_same_lock_as_a_writer()
    {
        PutPart("copies/trail-a", "01", "jsonl marks");
        using (new LogCopy(At("copies/trail-a")).TakeLock())
        {
            Assert.True(IsLocked());
        }

        LogCopy.Expire(At("copies"), _ => IsLocked());

        Assert.Equal("2030-01-01.0001.marks", Names("copies/trail-a"));

        bool IsLocked() => Has("copies/trail-a.lock") && Record.Exception(() => Text("copies/trail-a.lock")) != null;
    }

    [Fact]
    public void Trim_continues_after_a_part_that_the_repository_lacks()
    {
        Array.ForEach(["01", "02", "03"], day => PutPart("copy", day, "jsonl marks"));
        PutPart("archive", "02", "jsonl.gz marks");

        new LogCopy(At("copy")).Trim(new FolderArchive(At("archive")), maxBytes: 0);

        Assert.Equal(["2030-01-01.0001", "2030-01-03.0001"], TrailPart.ListIn(At("copy")).Select(part => part.Name));
    }

    [Fact]
    public void Compressed_segment_of_an_audit_log_replaces_the_plain_one()
    {
        Put("copy/segment-00000001.log");
        Put("copy/segment-00000001.log.gz");

        new LogCopy(At("copy")).DeleteDuplicateForms();

        Assert.Equal("segment-00000001.log.gz", Names("copy"));
    }

    // Writes files of a part that has no calls.
    private void PutPart(string folder, string day, string endings, string machine = "a", bool isDamaged = false)
    {
        var chain = new string('0', 64);
        var lines = isDamaged ? "damaged\n" : $"{{\"continues\":\"{chain}\"}}\n";
        var mark = $$"""{"log":"l","machine":"{{machine}}","server":"","part":"p","bytes":0,"calls":0,"chain":"{{chain}}","changes":""}""";
        foreach (var ending in endings.Split(' '))
        {
            var file = Put($"{folder}/2030-01-{day}.0001.{ending}", ending == "marks" ? mark + "\n" : lines);
            if (ending.EndsWith(".gz", StringComparison.Ordinal))
            {
                using var compressed = new GZipStream(File.Create(file), CompressionLevel.Fastest);
                compressed.Write(Encoding.UTF8.GetBytes(lines));
            }
        }
    }

    private static Task<byte[]> DownloadAsync(LogPiece piece) => Task.FromResult("0123456789"u8.Slice((int)piece.Offset, piece.Length).ToArray());

    private sealed class FolderArchive(string folder, string unfinished = "") : ITrailArchive
    {
        public string Location => folder;

        public IReadOnlySet<string> Names => new DirectoryInfo(folder).GetFiles().Select(file => file.Name).ToHashSet();

        public long? FindFinalLength(string name) => name != unfinished && Names.Contains(name) ? new FileInfo(Path.Combine(folder, name)).Length : null;

        public Stream Open(string name) => File.OpenRead(Path.Combine(folder, name));
    }
}
