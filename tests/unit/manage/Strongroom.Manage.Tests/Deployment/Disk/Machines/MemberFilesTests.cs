using System.Net;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class MemberFilesTests : EmptyDeployment
{
    private MemberFiles Member => new(Layout, Deployed.Id);

    public MemberFilesTests() => Member.CreateIdentity("one", IPAddress.Parse("127.0.0.2"));

    [Fact]
    public void Only_a_learner_can_start_without_a_log()
    {
        Put($"{Member.DataFolderOf("old")}/member/wal/0.wal");
        Put($"{Member.DataFolderOf("new")}/member/wal/0.tmp");
        var export = Put($"{Member.Folder}/recovered/store.db");
        Assert.Equal((true, false), (Member.CanStart("old"), Member.CanStart("new")));
        Member.SetLearnerMarker(true);
        Assert.True(Member.CanStart("new"));

        Member.DeleteData(except: "new");

        Assert.False(Member.CanStart("new"));
        Assert.Equal(Member.DataFolderOf("new"), Assert.Single(Member.ListData()));
        Member.DeleteData(except: null);
        Assert.Empty(Member.ListData());
        Assert.True(Has(export));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void New_identity_trusts_only_itself_and_forgets_the_version(bool isRefused)
    {
        var version = new MemberVersion("store", new Version(3, 5, 1), isRefused);
        Member.WriteVersion(version);
        Member.WriteTrusted("others");
        Assert.Equal(version, Member.ReadVersion());
        Assert.False(Member.IsTrustLoaded);

        Member.CreateIdentity("one", IPAddress.Parse("127.0.0.3"));

        Assert.True(Member.IsTrustLoaded);
        Assert.Equal(Member.ReadCertificate(), Member.ReadTrusted());
        Assert.Null(Member.ReadVersion());
        using var identity = Member.LoadIdentity();
        Assert.True(identity.MatchesHostname("127.0.0.3") && identity.MatchesHostname("127.0.0.1"));
    }

    [Fact]
    public void Next_identity_is_valid_for_both_addresses()
    {
        var next = new NextIdentity(Member);
        next.Create(new("one", "127.0.0.2", "store"), IPAddress.Parse("127.0.0.3"));
        Assert.Equal(("127.0.0.2", "127.0.0.3"), next.Addresses!.Value);
        Assert.False(next.IsInUse);
        var approved = next.Certificate;
        Assert.DoesNotContain("PRIVATE KEY", approved, StringComparison.Ordinal);
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At($"{Member.Folder}/next-identity")));
        next.BeginUse();
        Assert.True(next.IsInUse);

        next.Install();
        next.Delete();

        using var identity = Member.LoadIdentity();
        Assert.True(identity.MatchesHostname("127.0.0.2") && identity.MatchesHostname("127.0.0.3"));
        Assert.False(next.IsInUse || next.Addresses.HasValue);
        Assert.Equal(approved, Member.ReadCertificate());
        Assert.Equal("one", identity.GetNameInfo(X509NameType.SimpleName, forIssuer: false));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(Member.Key));
    }

    [Fact]
    public void Identity_is_private_serves_both_sides_of_tls_and_cannot_issue_certificates()
    {
        Member.CreateIdentity("one", IPAddress.Parse("192.0.2.1"));

        using var identity = Member.LoadIdentity();
        var usages = identity.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages;
        Assert.Equal("1.3.6.1.5.5.7.3.1 1.3.6.1.5.5.7.3.2", $"{usages[0].Value} {usages[1].Value}");
        Assert.False(identity.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
        Assert.Equal((true, false), (identity.MatchesHostname("192.0.2.1"), identity.MatchesHostname("127.0.0.1")));
        Assert.True(identity.NotBefore.Year < 2000 && identity.NotAfter.Year > 3000);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Member.Key));
    }

    [Fact]
    public void In_lists_only_clusters_with_a_member()
    {
        Put($"clusters/{ClusterB}/store.db");
        Put("clusters/copy/machine/machine.crt");

        Assert.Equal(Member.Folder, Assert.Single(MemberFiles.ListAll(Layout)).Folder);
    }

    [Fact]
    public void Log_keeps_its_earlier_lines()
    {
        Member.AppendToLog("one");
        Member.AppendToLog("two");

        Assert.Equal("one\ntwo\n", Text(Member.Log));
    }

    [Fact]
    public void Machines_with_the_same_name_get_different_subjects_and_private_folders()
    {
        var other = new MemberFiles(Layout, new DeployedCluster(ClusterB, "FIPS", Now).Id);

        other.CreateIdentity("one", IPAddress.Parse("127.0.0.2"));

        using var first = Member.LoadIdentity();
        using var second = other.LoadIdentity();
        Assert.NotEqual(first.Subject, second.Subject);
        Assert.Equal(File.ReadAllBytes(other.Key), other.ReadKey());
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(other.Folder));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At($"clusters/{ClusterB}")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("store 3.5.1")]
    [InlineData("store unknown ran")]
    public void Damaged_version_counts_as_missing(string text)
    {
        Put($"{Member.Folder}/etcd.version", text);

        Assert.Null(Member.ReadVersion());
    }

    // A new file would lack the ACL that lets etcd's user read it.
    [Fact]
    public void Trust_does_not_replace_an_unchanged_file()
    {
        Member.WriteTrusted("others");
        File.SetLastWriteTimeUtc(Member.Trusted, Now.UtcDateTime);

        Member.WriteTrusted("others");
        Member.SaveLoadedTrustHash("others");

        Assert.Equal(Now.UtcDateTime, File.GetLastWriteTimeUtc(Member.Trusted));
        Assert.Equal(("others", true), (Member.ReadTrusted(), Member.IsTrustLoaded));
    }
}
