using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class ChildLogTests : EmptyDeployment
{
    [Fact]
    public void LastLine_skips_earlier_processes_and_stack_traces()
    {
        var log = new ChildLog(Put("log", "from an earlier process\n"));
        log.MarkProcessStart();
        Assert.Equal("", log.ReadLastLine());
        File.AppendAllText(At("log"), "started\nfailed\n   at Main\n");
        Assert.Equal("failed", log.ReadLastLine());
        Put("log", "rotated\n");
        Assert.Equal("rotated", log.ReadLastLine());
    }

    [Fact]
    public void LastLine_is_cut_when_it_is_long_and_empty_without_a_file()
    {
        Assert.Equal("", new ChildLog(At("log")).ReadLastLine());
        Assert.Equal(new string('a', 512), new ChildLog(Put("log", new string('a', 512) + "b\n")).ReadLastLine());
    }

    [Theory]
    [InlineData((16 << 20) - 1, false)]
    [InlineData(16 << 20, true)]
    public void Rotate_keeps_the_log_when_it_is_short_or_cannot_be_copied(int length, bool isBlocked)
    {
        using (var file = File.Create(At("log")))
        {
            file.SetLength(length);
        }

        if (isBlocked)
        {
            Put("log.1/in-the-way");
        }

        new ChildLog(At("log")).Rotate();

        Assert.Equal(length, new FileInfo(At("log")).Length);
        Assert.False(File.Exists(At("log.1")) || Has("log.1.new"));
    }

    [Fact]
    public void Rotate_replaces_the_earlier_copy_and_empties_a_full_log()
    {
        Put("log.1", "earlier");
        Put("log.1.new", "of a killed process");
        using (var file = File.Create(At("log")))
        {
            file.SetLength(16 << 20);
        }

        new ChildLog(At("log")).Rotate();

        Assert.Equal((0L, 16L << 20), (new FileInfo(At("log")).Length, new FileInfo(At("log.1")).Length));
    }

    [Fact]
    public void LastLine_reads_only_the_end_of_a_long_log()
    {
        var log = new ChildLog(At("log"));
        log.MarkProcessStart();
        Put("log", "early\n" + new string(' ', 64 * 1024) + "\n");
        Assert.Equal("", log.ReadLastLine());

        File.AppendAllText(At("log"), "failed\n\n");

        Assert.Equal("failed", log.ReadLastLine());
    }
}
