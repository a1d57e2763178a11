using System.Security.Cryptography;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clients;

public sealed class BundleFilesTests : EmptyDeployment
{
    [Fact]
    public void Bundle_of_another_command_is_never_replaced()
    {
        var file = At("web.bundle");
        BundleFiles.LockDraft(file).Dispose();
        BundleFiles.RequireUnwritten(file);
        Put("web.bundle.new", "draft");
        Put("web.bundle", "other");

        Refused("another command has written", () => BundleFiles.LockDraft(file));
        Refused("another command has written", () => BundleFiles.RequireUnwritten(file));
        Assert.Throws<IOException>(() => BundleFiles.FinishDraft(file));
        Assert.Equal("other", Text("web.bundle"));
    }

    [Fact]
    public void LockDraft_refuses_a_missing_folder() => Refused("There is no folder", () => BundleFiles.LockDraft(At("missing/web.bundle")));

    [Fact]
    public void DeleteInstalled_removes_the_description_of_the_credentials()
    {
        Put("installed.json");
        Assert.True(BundleFiles.IsInstalled(Layout));
        Assert.Null(BundleFiles.ReadInstalled(Layout));

        BundleFiles.DeleteInstalled(Layout);

        Assert.False(BundleFiles.IsInstalled(Layout));
    }

    [Fact]
    public void Read_accepts_a_bundle_up_to_its_limit_and_says_why_it_refuses_one()
    {
        var bundle = NewBundle();
        BundleFiles.Write(At("valid"), bundle);
        BundleFiles.Write(At("newer"), bundle with { Format = 2 });
        BundleFiles.Write(At("invalid"), bundle with { ClusterKey = "short" });

        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("valid")));
        Assert.True(BundleFiles.Read(Put("largest", Text("valid").PadRight(256 << 10))).IsSame(bundle));
        Refused("it is too large", () => BundleFiles.Read(Put("large", Text("largest") + " ")));
        Refused("has format 2", () => BundleFiles.Read(At("newer")));
        Refused("cluster_key is missing or not valid", () => BundleFiles.Read(At("invalid")));
        Refused("it is empty", () => BundleFiles.Read(Put("empty", "null")));
        BundleFiles.Write(At("ca"), bundle with { ClusterCa = PemEncoding.WriteString("CERTIFICATE", new byte[9]) });
        Refused($"{At("ca")} is not a bundle", () => BundleFiles.Read(At("ca")));
    }

    [Fact]
    public void Update_follows_a_link_and_keeps_a_bundle_that_has_changed_meanwhile()
    {
        var given = NewBundle();
        BundleFiles.Write(At("bundle"), given);
        File.CreateSymbolicLink(At("link"), At("bundle"));

        BundleFiles.Update(At("link"), given, given with { Pin = "web:second" });
        BundleFiles.Update(At("link"), given, given with { Pin = "web:third" });
        BundleFiles.Update(Put("empty"), given, given);

        Assert.Equal("web:second", BundleFiles.Read(At("bundle")).Pin);
        Assert.Equal("", Text("empty"));
    }

    [Fact]
    public void Draft_is_deleted_or_becomes_the_bundle()
    {
        var (file, bundle) = (At("web.bundle"), NewBundle());
        BundleFiles.WriteDraft(file, bundle);
        Assert.True(BundleFiles.ReadDraft(file)!.IsSame(bundle));

        BundleFiles.DeleteDraft(file);
        Assert.Null(BundleFiles.ReadDraft(file));

        BundleFiles.WriteDraft(file, bundle);
        BundleFiles.FinishDraft(file);
        Assert.False(BundleFiles.HasDraft(file));
        Assert.True(BundleFiles.Read(file).IsSame(bundle));
    }

    [Fact]
    public void Lock_of_a_draft_is_held_until_it_is_disposed_or_refused()
    {
        using (BundleFiles.LockDraft(At("web.bundle")))
        {
            using var second = FileLock.TryTake(At("web.bundle.new.lock"));
            Assert.Null(second);
        }

        Refused("another command has written", () => BundleFiles.LockDraft(Put("web.bundle")));

        Assert.False(Has("web.bundle.new.lock"));
    }

    [Fact]
    public void Rewritten_bundles_keep_the_mode_of_the_operator_and_a_deleted_one_is_not_created()
    {
        const UnixFileMode Chosen = PrivateFile.OwnerOnly | UnixFileMode.GroupRead;
        var given = NewBundle();
        var present = given with { Hsms = ["127.0.0.3:2223"] };
        Put("env");
        Assert.Null(BundleFiles.ReadInstalled(Layout));
        BundleFiles.Write(At("bundle"), given);
        BundleFiles.WriteInstalled(Layout, given);
        string[] files = [At("bundle"), At("installed.json")];
        Array.ForEach(files, file => File.SetUnixFileMode(file, Chosen));

        BundleFiles.Update(At("bundle"), given, present);
        BundleFiles.WriteInstalled(Layout, present);

        Assert.All(files, file => Assert.Equal(Chosen, File.GetUnixFileMode(file)));
        Assert.True(BundleFiles.ReadInstalled(Layout)!.IsSame(present));
        File.CreateSymbolicLink(At("link"), At("deleted"));
        BundleFiles.Update(At("link"), present, given);
        Assert.False(Has("deleted"));
    }

    private static Bundle NewBundle()
    {
        using var authority = new TestAuthority("CA");
        return new(1, ClusterA, new string('a', 64), authority.Pem, ["127.0.0.2:2223"]);
    }
}
