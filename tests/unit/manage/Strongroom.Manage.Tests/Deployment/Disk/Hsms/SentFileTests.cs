using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Manage.Tests.Deployment.Disk.Hsms;

public sealed class SentFileTests : EmptyDeployment
{
    private static readonly SentApplication Sent = new(ClusterA, HsmA, "127.0.0.2", "request", [1, 2]);

    [Fact]
    public void Read_accepts_only_the_file_with_the_shown_hash()
    {
        var hash = SentFile.Write(At("sent"), Sent, SentJson.Default.SentApplication);

        Assert.Equal(HashOf(Text("sent")), hash);
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(At("sent")));
        Assert.Equal(HsmA, HostAdmission.Read(At("sent"), $" {hash.ToUpperInvariant()}\n").Hsm);
        Assert.Throws<RefusalException>(() => HostAdmission.Read(At("sent"), hash[..8]));
        Refused("is of another kind", () => SentFile.Read(At("sent"), hash, SentJson.Default.SentAdmission));
        Refused("There is no file", () => HostAdmission.Read(At("missing"), hash));

        SentFile.Write(At("sent"), Sent with { Hsm = HsmB }, SentJson.Default.SentApplication);

        Assert.Equal(Problem.WrongFile, Assert.Throws<RefusalException>(() => HostAdmission.Read(At("sent"), hash)).Problem);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("text")]
    public void Read_refuses_other_content(string text) => Refused("is of another kind", () => HostAdmission.Read(Put("sent", text), HashOf(text)));

    [Fact]
    public void Content_is_refused_when_it_exceeds_one_mebibyte()
    {
        var largest = SentFile.Serialize(Sent, SentJson.Default.SentApplication).PadRight(1 << 20);

        Assert.Equal(HsmA, HostAdmission.Read(Put("sent", largest), HashOf(largest)).Hsm);
        Refused("too large", () => HostAdmission.Read(Put("sent", largest + " "), ""));
        Refused("too large", () => SentFile.Parse(Encoding.UTF8.GetBytes(largest + " "), "It", SentJson.Default.SentApplication));
    }

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
