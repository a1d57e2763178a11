using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class KmipClientFolderTests : EmptyDeployment
{
    [Fact]
    public void Second_run_keeps_the_key_and_only_its_creator_discards_it()
    {
        var folder = new KmipClientFolder(At("out"));
        using var held = folder.Lock();
        using var certificate = folder.LoadOrGenerate("nas", 30, Now);
        folder.WriteAuthority("CA");
        File.Delete(folder.Key);
        var second = new KmipClientFolder(At("out"));

        using var again = second.LoadOrGenerate("nas", 30, Now);
        second.WriteAuthority("CA");
        Refused("another CA", () => second.WriteAuthority("other"));
        Assert.True(second.IsPending && second.HasKey);
        second.MarkRegistered();
        second.Discard();

        using var pair = X509Certificate2.CreateFromPemFile(folder.Certificate, folder.Key);
        Assert.Equal(certificate.Thumbprint, pair.Thumbprint);
        Assert.Equal("CN=nas", pair.Subject);
        using var publicKey = pair.GetRSAPublicKey();
        Assert.Equal(2048, publicKey!.KeySize);
        Assert.StartsWith("-----BEGIN PRIVATE KEY", Text(folder.Key), StringComparison.Ordinal);
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(folder.Root));
        Assert.Throws<IOException>(() => Text("out/.lock"));
        Put(folder.Key, "encrypted by its owner");
        second.LoadOrGenerate("nas", 30, Now).Dispose();
        Assert.Equal("encrypted by its owner", Text(folder.Key));
        Assert.Equal("1.3.6.1.5.5.7.3.2", pair.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages[0].Value);
        var usages = pair.Extensions.OfType<X509KeyUsageExtension>().Single().KeyUsages;
        Assert.Equal(X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, usages);
        Assert.False(pair.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
        Assert.DoesNotContain("PRIVATE KEY", Text(folder.Certificate), StringComparison.Ordinal);
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(folder.CombinedFile));
        Assert.Equal((PrivateFile.Everyone, PrivateFile.Everyone), (File.GetUnixFileMode(folder.Certificate), File.GetUnixFileMode(folder.Authority)));
        Assert.Equal(Now.UtcDateTime, KmipClientFolder.CreationOf(again));
        Assert.Equal(Now.AddDays(30), CertificateDates.ReadChainExpiry(folder.Certificate));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(folder.Key));
        Assert.Equal(".lock ca.crt client.crt client.key client.pem", Names("out"));
        folder.Discard();
        Assert.False(Has("out"));
    }

    [Theory]
    [InlineData("client.key")]
    [InlineData("client.crt")]
    public void Prepare_does_not_overwrite_a_foreign_file(string name)
    {
        Put($"out/{name}");

        Refused("already exists", () => new KmipClientFolder(At("out")).LoadOrGenerate("nas", 30, Now));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Discard_keeps_a_folder_that_existed_or_has_other_files(bool existed)
    {
        Directory.CreateDirectory(At(existed ? "out" : "other"));
        var folder = new KmipClientFolder(At("out"));
        using var held = folder.Lock();
        folder.WriteAuthority("CA");
        Put(existed ? "other/notes" : "out/notes");

        folder.Discard();

        Assert.Equal(existed ? ".lock" : ".lock notes", Names("out"));
    }

    [Fact]
    public void Read_accepts_pem_and_der_and_refuses_other_files()
    {
        using var authority = new TestAuthority("client");
        using var fromPem = KmipClientFolder.Read(Put("pem", authority.Pem));
        File.WriteAllBytes(At("der"), fromPem.RawData);
        using var fromDer = KmipClientFolder.Read(At("der"));

        Assert.Equal("CN=client", fromDer.Subject);
        File.WriteAllText(At("utf-16"), authority.Pem, Encoding.Unicode);
        using var fromWindows = KmipClientFolder.Read(At("utf-16"));
        Assert.Equal("CN=client", fromWindows.Subject);
        Refused("contains no X.509 certificate", () => KmipClientFolder.Read(Put("other", "text")));
    }
}
