using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms.Records;
using Strongroom.Store;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class KmsFilesTests : EmptyDeployment
{
    private KmsFiles Server => new(Layout);

    [Theory]
    [InlineData(1, 1, 1, null)]
    [InlineData(60_000, 1, 36500, null)]
    [InlineData(0, 1, 1, "proxy_timeout_ms")]
    [InlineData(60_001, 1, 1, "proxy_timeout_ms")]
    [InlineData(1, 0, 1, "trail_gigabytes")]
    [InlineData(1, 1, 0, "trail_days")]
    [InlineData(1, 1, 36501, "trail_days")]
    public void Read_accepts_settings_only_within_their_limits(int timeout, int gigabytes, int days, string? fault)
    {
        Directory.CreateDirectory(Server.Folder);

        Server.Write(new KmsRecord(1, ClusterA, "server", gigabytes) { ProxyTimeoutMs = timeout, TrailDays = days });

        if (fault is not null)
        {
            Refused(fault, () => Server.Read());
            return;
        }

        Assert.Equal(TimeSpan.FromDays(days), new TrailFolders(Layout).Retention);
        Assert.Equal(1L << 30, new TrailFolders(Layout).MaxBytes);
    }

    [Fact]
    public void Join_uses_the_prepared_identity_and_shared_records()
    {
        var (name, key) = Server.PrepareJoin(First);

        Server.Join(First);

        Assert.Equal(new KmsRecord(1, ClusterA, name) { IsShared = true }, Server.Require());
        Assert.Equal(key, Server.PrepareIdentity());
        Server.SetShared(false);
        Assert.False(Server.Require().IsShared);
        Server.SetShared(true);
        Assert.True(Server.Require().IsShared);
    }

    [Fact]
    public async Task Rotations_keep_the_first_key_and_only_a_requested_next_identity()
    {
        Server.PrepareIdentity();
        var first = Server.InstanceKey();
        var next = Server.PrepareNextIdentity();
        Assert.Equal(next, Server.RenewNextIdentity(_ => true));
        Assert.Equal(next, Server.RenewNextIdentity(key => key.SequenceEqual(next)));
        Assert.NotEqual(next, Server.RenewNextIdentity(_ => false));
        Assert.False(Server.FirstInstanceKey().HasValue);

        await Server.RotateAsync(_ => Task.CompletedTask, Cancel);
        await Server.RotateAsync(_ => Task.CompletedTask, Cancel);

        Assert.NotEqual(first, Server.InstanceKey());
        Assert.Equal(first, Server.FirstInstanceKey()!.Value.ToArray());
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("kms/first-identity.sealed")));
    }

    [Theory]
    [InlineData(KmsRecord.CurrentFormat + 1, Problem.NewerFormat)]
    [InlineData(0, Problem.Other)]
    public void Read_refuses_other_formats(int format, Problem problem)
    {
        Directory.CreateDirectory(Server.Folder);
        Server.Write(new KmsRecord(format, ClusterA, "server"));

        Assert.Equal(problem, Assert.Throws<RefusalException>(() => Server.Read()).Problem);
    }

    [Fact]
    public void Damaged_next_identity_is_replaced()
    {
        var next = Server.PrepareNextIdentity();
        Put("kms/identity.next", new string('x', 100));

        Assert.NotEqual(next, Server.RenewNextIdentity(_ => true));
    }

    [Fact]
    public async Task Restored_records_get_an_anchor_that_needs_the_first_identity()
    {
        Put(Server.Store);
        Server.CreateUnenrolled(ClusterA);
        Assert.True(Has(Server.Anchor));
        await Server.RotateAsync(_ => Task.CompletedTask, Cancel);
        Server.CheckCanStart(ClusterA);

        File.Delete(At("kms/first-identity.sealed"));

        Refused("first-identity.sealed is missing", () => Server.CheckCanStart(ClusterA));
    }

    [Theory]
    [InlineData("kms/had-records.json", true)]
    [InlineData("kms/records/anchor", true)]
    [InlineData("kms-anchor", true)]
    [InlineData("kms/records/kms.db", false)]
    public void HasServed_notices_each_trace(string file, bool hasServed)
    {
        Put(file);

        Assert.Equal(hasServed, Server.HasServed);
    }

    [Theory]
    [InlineData("""{"format":1,"cluster":"a"}""", "is incomplete")]
    [InlineData("""{"format":1,"server":"a"}""", "is incomplete")]
    [InlineData("""{"format":1,"cluster":"a b","server":"a"}""", "without spaces")]
    [InlineData("""{"format":1,"cluster":"a","server":"é"}""", "without spaces")]
    [InlineData("{", "can't be read")]
    public void Require_says_why_the_record_is_unusable(string text, string cause)
    {
        Refused("has no KMS", () => Server.Require());
        Put("kms/kms.json", text);

        Refused(cause, () => Server.Require());
    }

    [Fact]
    public void Server_is_named_and_recognised_by_its_private_identity()
    {
        Server.CreateUnenrolled(ClusterA);

        var (name, key) = Server.PrepareJoin(First);
        var own = $"kms-{Convert.ToHexStringLower(key, 0, 4)}";
        Assert.Equal(new KmsRecord(1, ClusterA, own), Server.Require());
        Assert.Equal($"{own}.{HsmA}", name);
        Assert.True(Server.IsServerEnrolledIn([new("other", new byte[32]), new("renamed", key)]));
        Assert.False(Server.IsServerEnrolledIn([new(name, new byte[32])]));
        Assert.False(Has(Server.Anchor));
        Assert.Throws<StoreDamagedException>(() => Server.CheckCanStart(ClusterA));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Server.Folder));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Server.IdentityFile));
    }

    [Fact]
    public async Task TryStart_refuses_a_damaged_identity_although_the_first_one_opens_the_anchor()
    {
        Put(Server.Store);
        Server.CreateUnenrolled(ClusterA);
        await Server.RotateAsync(_ => Task.CompletedTask, Cancel);

        Put(Server.IdentityFile, new string('x', 100));

        Assert.Throws<RefusalException>(() => Server.CheckCanStart(ClusterA));
    }

    [Fact]
    public async Task TryStart_blames_the_anchor_when_the_first_identity_is_there()
    {
        Server.PrepareIdentity();
        await Server.RotateAsync(_ => Task.CompletedTask, Cancel);
        Directory.CreateDirectory(At("kms/records"));
        ServerAnchor.Create(Server.Anchor, new byte[32], ClusterA);

        Assert.Throws<StoreDamagedException>(() => Server.CheckCanStart(ClusterA));
    }

    [Fact]
    public async Task Rotation_holds_the_lock_and_switches_to_the_enrolled_identity()
    {
        var former = Server.PrepareIdentity();
        byte[] enrolled = [];

        await Server.RotateAsync(
            key =>
            {
                Assert.Throws<IOException>(() => Text("kms/identity.lock"));
                enrolled = key;
                return Task.CompletedTask;
            },
            Cancel
        );

        Assert.False(Has("kms/identity.next"));
        Assert.Equal(enrolled, Server.PrepareIdentity());
        Assert.Equal(Server.InstanceKey(), await Server.AdoptAsync(enrolled, Cancel));
        Assert.Null(await Server.AdoptAsync(former, Cancel));
    }

    [Fact]
    public void Identity_keeps_its_stored_format_and_needs_a_whole_key()
    {
        Server.TakeLock().Dispose();
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Server.Folder));
        using var root = ServerRoot.OpenOrCreate(At("kms/root.key"));

        File.WriteAllBytes(At("kms/identity.sealed"), root.Seal("kms instance key", new byte[32]));
        Assert.Equal(new byte[32], Server.InstanceKey());

        File.WriteAllBytes(At("kms/identity.sealed"), root.Seal("kms instance key", new byte[31]));
        Refused($"{At("kms/identity.sealed")} was changed", () => Server.InstanceKey());
    }

    [Fact]
    public void Deployment_without_a_kms_gets_no_record_but_the_command_to_enable_one()
    {
        Server.SetShared(true);

        var refusal = Assert.Throws<RefusalException>(() => Server.Require());

        Assert.Equal($"strongroom kms enable --dir {Layout.Root}", refusal.Remedy);
    }
}
