using System.Diagnostics;
using System.Reflection;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class ParsedFileTests : EmptyDeployment
{
    [Fact]
    public void Read_notices_a_quick_change_that_keeps_the_date_and_the_length()
    {
        var parsed = new ParsedFile<KmsRecord>(KmsJson.Default.KmsRecord);
        foreach (var server in new[] { "one", "two" })
        {
            var file = Put("kms.json", $$"""{"format":1,"cluster":"{{ClusterA}}","server":"{{server}}"}""");
            File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);

            Assert.Equal(server, parsed.Read(new(file))?.Server);
        }
    }

    [Theory]
    [InlineData("nothing", "one")]
    [InlineData("date", "two")]
    [InlineData("length", "two")]
    [InlineData("mode", "two")]
    [InlineData("path", "two")]
    [InlineData("link", "two")]
    public void Settled_content_is_reused_only_for_a_plain_file_that_looks_unchanged(string difference, string server)
    {
        var parsed = new ParsedFile<KmsRecord>(KmsJson.Default.KmsRecord);
        var file = Write("kms.json", "one");
        if (difference == "link")
        {
            file = File.CreateSymbolicLink(At("link"), file).FullName;
        }

        parsed.Read(new(file));
        Settle(parsed);
        parsed.Read(new(file));

        Write("kms.json", "two", ending: difference == "length" ? "\n" : "");
        switch (difference)
        {
            case "date":
                File.SetLastWriteTimeUtc(file, Now.UtcDateTime);
                break;
            case "mode":
                File.SetUnixFileMode(file, UnixFileMode.UserRead);
                break;
            case "path":
                file = Write("other.json", "two");
                break;
        }

        Assert.Equal(server, parsed.Read(new(file))?.Server);
    }

    // Pretends that the file was first read a minute ago.
    private static void Settle(ParsedFile<KmsRecord> parsed)
    {
        const BindingFlags Hidden = BindingFlags.NonPublic | BindingFlags.Instance;
        var cached = typeof(ParsedFile<KmsRecord>).GetField("_cached", Hidden)!.GetValue(parsed)!;
        cached.GetType().GetProperty("Since")!.SetValue(cached, Stopwatch.GetTimestamp() - (60 * Stopwatch.Frequency));
    }

    private string Write(string name, string server, string ending = "")
    {
        var file = Put(name, $$"""{"format":1,"cluster":"{{ClusterA}}","server":"{{server}}"}""" + ending);
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        return file;
    }
}
