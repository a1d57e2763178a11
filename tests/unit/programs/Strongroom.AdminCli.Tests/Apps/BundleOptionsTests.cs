using System.Net;
using Strongroom.AdminCli.Apps;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Servers;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Clients.Bundles;

namespace Strongroom.AdminCli.Tests.Apps;

[Collection(typeof(AloneInProcess))]
public sealed class BundleOptionsTests
{
    [Fact]
    public void Connection_has_the_address_and_the_full_paths_of_the_certificate()
    {
        var (certificate, key) = (Path.GetFullPath("crt"), Path.GetFullPath("key"));

        Assert.Equal(new BundleConnection(null, null, null), Read(""));
        Assert.Equal(new BundleConnection(null, certificate, certificate), Read("--client-cert crt"));
        Assert.Equal(new BundleConnection(IPAddress.Loopback, certificate, key), Read("--address 127.0.0.1 --client-cert crt --client-key key"));

        static BundleConnection Read(string options) => BundleOptions.ReadConnection(RealCommands.Root.Parse($"connect file {options}"));
    }

    [Theory]
    [InlineData("", false, false)]
    [InlineData("--address 127.0.0.1", true, true)]
    [InlineData("--update-from new", true, false)]
    [InlineData("--client-cert crt", true, false)]
    public void Each_option_asks_for_a_bundle(string options, bool areGiven, bool hasOtherAddress)
    {
        var parsed = RealCommands.Root.Parse($"connect file {options}");

        Assert.Equal((areGiven, hasOtherAddress), (BundleOptions.AreGiven(parsed), BundleOptions.HasOtherAddress(parsed)));
    }

    [Theory]
    [InlineData("", "127.0.0.2:2223", "127.0.0.2:2223", false)]
    [InlineData("--address 127.0.0.2", "127.0.0.2:2223", "127.0.0.1:2223", true)]
    [InlineData("--address 127.0.0.2", "127.0.0.1:2223 127.0.0.2:2223", "127.0.0.1:2223", false)]
    public async Task File_follows_the_cluster_unless_an_address_is_given(string options, string found, string stored, bool hasNote)
    {
        using var folder = new TemporaryDirectory();
        new Bundle(1, "cluster-abcdefghijk", new string('a', 64), SmallCa.Pem, ["127.0.0.1:2223"]).Write(folder["file"]);
        var original = Bundle.Read(folder["file"]);
        var parsed = RealCommands.Root.Parse($"connect file {options}");

        var printed = await Printed.OfAsync(() => BundleOptions.Update(parsed, folder["file"], original, original with { Hsms = found.Split(' ') }));

        Assert.Equal(stored, string.Join(' ', Bundle.Read(folder["file"]).Hsms));
        Assert.Equal(hasNote, printed.Errors.Contains("is unchanged", StringComparison.Ordinal));
    }

    [Fact]
    public async Task File_that_cannot_be_updated_gets_only_a_note()
    {
        using var folder = new TemporaryDirectory();
        var file = folder["file"];
        new Bundle(1, "cluster-abcdefghijk", new string('a', 64), SmallCa.Pem, ["127.0.0.1:2223"]).Write(file);
        var original = Bundle.Read(file);
        var moved = original with { Hsms = ["127.0.0.2:2223"] };
        var parsed = RealCommands.Root.Parse("connect file");
        await using var heldLock = new FileStream(file, FileMode.Open, FileAccess.ReadWrite, FileShare.None);

        var printed = await Printed.OfAsync(() => BundleOptions.Update(parsed, file, original, moved));

        Assert.Equal(0, printed.Code);
        Assert.StartsWith($"2> {file} keeps its old addresses and keys:", printed.Text, StringComparison.Ordinal);
    }
}
