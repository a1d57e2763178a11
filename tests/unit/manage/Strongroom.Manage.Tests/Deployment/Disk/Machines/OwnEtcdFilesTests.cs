using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class OwnEtcdFilesTests : EmptyDeployment
{
    [Fact]
    public void Each_member_and_the_hsms_get_a_certificate_for_their_address_and_both_sides_of_tls()
    {
        var files = new OwnEtcdFiles(Layout, Deployed.Id);
        EtcdMember[] members = [new("one", "127.0.0.2"), new("two", "127.0.0.3")];
        files.CreateFolder();

        files.CreateCertificates(members, Now);

        var access = files.AccessTo(members);
        using var authority = X509Certificate2.CreateFromPem(EtcdCertificates.ReadAuthority(access));
        using var client = EtcdCertificates.LoadClient(access);
        using var second = X509Certificate2.CreateFromPemFile(files.CertificateOf("two"), files.KeyOf("two"));
        var addresses = second.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().EnumerateIPAddresses();
        var usages = second.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages;
        var constraints = authority.Extensions.OfType<X509BasicConstraintsExtension>().Single();
        Assert.Equal("ca.crt hsms.crt hsms.key one.crt one.key two.crt two.key", Names(files.Folder));
        Assert.Equal("127.0.0.2:2379 127.0.0.3:2379", string.Join(' ', access.Endpoints));
        Assert.Equal(("CN=hsms", "CN=two", $"CN=etcd CA of {ClusterA}"), (client.Subject, second.Subject, second.Issuer));
        Assert.Equal("127.0.0.3 127.0.0.1", string.Join(' ', addresses));
        Assert.Equal("1.3.6.1.5.5.7.3.1 1.3.6.1.5.5.7.3.2", $"{usages[0].Value} {usages[1].Value}");
        Assert.Equal((true, true, 0), (constraints.CertificateAuthority, constraints.HasPathLengthConstraint, constraints.PathLengthConstraint));
        Assert.Equal((Now.AddMinutes(-5).UtcDateTime, Now.AddYears(10).UtcDateTime), (second.NotBefore.ToUniversalTime(), second.NotAfter.ToUniversalTime()));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(access.Key));
        Assert.Equal(4, files.ListCertificates().Length);
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(files.Folder));
        Assert.Equal(At($"clusters/{ClusterA}/etcd/two"), files.DataOf("two"));
        Assert.Equal(At($"clusters/{ClusterA}/etcd/two.log"), files.LogOf("two"));
        var authorityUsages = authority.Extensions.OfType<X509KeyUsageExtension>().Single().KeyUsages;
        Assert.Equal(X509KeyUsageFlags.KeyCertSign, authorityUsages);
        Assert.NotEqual(client.SerialNumber, second.SerialNumber);
    }

    [Fact]
    public void FindMembers_finds_the_named_members_with_data_in_all_clusters()
    {
        var (first, second) = (At($"clusters/{ClusterA}/etcd"), At($"clusters/{ClusterB}/etcd"));
        Array.ForEach([$"{first}/one/data", $"{first}/other/data", $"{second}/two/data"], path => Put(path));

        var found = OwnEtcdFiles.FindMembers(Layout, ["one", "two"]).Select(member => $"{member.Folder} {member.Name}");

        Assert.Equal($"{first} one, {second} two", string.Join(", ", found.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void FindMissing_checks_each_file_of_a_client()
    {
        var (present, missing) = (Put("present"), At("missing"));

        Assert.Null(EtcdCertificates.FindMissing(present, present, present));
        Assert.Equal(missing, EtcdCertificates.FindMissing(missing, present, present));
        Assert.Equal(missing, EtcdCertificates.FindMissing(present, missing, present));
        Assert.Equal(missing, EtcdCertificates.FindMissing(present, present, missing));
    }
}
