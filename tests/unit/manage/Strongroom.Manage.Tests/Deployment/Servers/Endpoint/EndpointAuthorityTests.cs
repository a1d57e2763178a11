using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.Manage.Tests.Deployment.Servers.Endpoint;

public sealed class EndpointAuthorityTests
{
    [Fact]
    public void Endpoint_gets_its_own_CA_when_the_customers_CA_has_no_extensions()
    {
        using var folder = new TemporaryDirectory();
        var (layout, now) = (new Layout(folder.Path), DateTimeOffset.UtcNow);
        var files = new EndpointFiles(layout);
        Array.ForEach([files.Folder, layout.Customer, layout.Client], path => Directory.CreateDirectory(path));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var bare = new CertificateRequest("CN=bare", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddYears(5));
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.crt"), bare.ExportCertificatePem());
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.key"), key.ExportPkcs8PrivateKeyPem());
        var authority = new EndpointAuthority(files);

        authority.Prepare(now);
        authority.Issue(IPAddress.Loopback, [], now);

        using var issued = X509CertificateLoader.LoadCertificateFromFile(files.Certificate);
        Assert.NotEqual(bare.Subject, issued.Issuer);

        // The records may already have such a CA.
        var stored = files.ReadCustomerAuthority()!;
        files.Records.Change(all => Setting.Write(all, Setting.EndpointAuthority, stored));
        authority.Prepare(now);

        using var replaced = X509Certificate2.CreateFromPem(authority.Pem);
        Assert.Equal("CN=Strongroom endpoint CA", replaced.Subject);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Customers_CA_is_used_only_when_it_is_a_CA_and_has_a_key_identifier(bool isAuthority, bool hasIdentifier, bool isUsed)
    {
        using var machine = new MachineFolder();
        var (layout, now) = (machine.Layout, new TestClock().Now);
        var files = new EndpointFiles(layout);
        Array.ForEach([files.Folder, layout.Customer, layout.Client], path => Directory.CreateDirectory(path));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=customer", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        if (hasIdentifier)
        {
            request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        }

        using var customer = request.CreateSelfSigned(now, now.AddYears(20));
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.crt"), customer.ExportCertificatePem());
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.key"), key.ExportPkcs8PrivateKeyPem());
        var authority = new EndpointAuthority(files);

        authority.Prepare(now);
        authority.Issue(IPAddress.Loopback, ["a.example", "127.0.0.1", "a.example"], now);

        using var issued = X509CertificateLoader.LoadCertificateFromFile(files.Certificate);
        var names = issued.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single();
        Assert.Equal(("CN=127.0.0.1", isUsed ? "CN=customer" : "CN=Strongroom endpoint CA"), (issued.Subject, issued.Issuer));
        Assert.Equal(now.AddMinutes(isUsed ? 0 : -5).UtcDateTime, issued.NotBefore.ToUniversalTime());
        Assert.Equal(now.AddYears(10).UtcDateTime, issued.NotAfter.ToUniversalTime());
        Assert.Equal(("a.example", IPAddress.Loopback), (Assert.Single(names.EnumerateDnsNames()), Assert.Single(names.EnumerateIPAddresses())));
    }

    [Fact]
    public void Each_new_CA_has_the_next_number_and_can_sign_certificates_and_revocation_lists()
    {
        using var machine = new MachineFolder();
        var (files, now) = (new EndpointFiles(machine.Layout), new TestClock().Now);
        var authority = new EndpointAuthority(files);
        files.CreateFolder();

        foreach (var name in (string[])["CN=Strongroom endpoint CA", "CN=Strongroom endpoint CA 2", "CN=Strongroom endpoint CA 3"])
        {
            authority.Create(now);
            authority.Prepare(now);

            using var created = X509Certificate2.CreateFromPem(authority.Pem);
            using var key = created.GetECDsaPublicKey()!;
            var usage = created.Extensions.OfType<X509KeyUsageExtension>().Single();
            var constraints = created.Extensions.OfType<X509BasicConstraintsExtension>().Single();
            Assert.Equal((name, 384), (created.Subject, key.KeySize));
            Assert.Equal((X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true), (usage.KeyUsages, usage.Critical));
            Assert.Equal((true, false, true), (constraints.CertificateAuthority, constraints.HasPathLengthConstraint, constraints.Critical));
        }
    }

    [Theory]
    [InlineData("off")]
    [InlineData("early")]
    [InlineData("expired")]
    [InlineData("new CA")]
    [InlineData("installed")]
    [InlineData("no CA file")]
    [InlineData("present")]
    public void AddRsa_issues_nothing_when_KMIP_needs_no_certificate_or_the_CA_can_not_give_one(string state)
    {
        using var machine = new MachineFolder();
        var (files, clock) = (new EndpointFiles(machine.Layout), new TestClock());
        var endpoint = new EndpointSetup(machine.Layout, clock).CreateIfMissing(IPAddress.Loopback);
        var authority = new EndpointAuthority(files);
        var service = state == "off" ? ServiceSettings.Vault : ServiceSettings.Kmip;
        files.Records.Change(all => all.With(ServiceSettings.Kind, new ServiceSettings(service, "a", 15696)));
        var now = clock.Now;
        switch (state)
        {
            case "early":
                now = now.AddMinutes(-6);
                break;
            case "expired":
                now = now.AddYears(10);
                break;
            case "new CA":
                authority.Create(now);
                break;
            case "installed":
                File.WriteAllText(files.InstalledAuthority, "");
                break;
            case "no CA file":
                File.Delete(files.Authority);
                break;
            case "present":
                files.WriteRsaCertificate("earlier");
                break;
        }

        authority.AddRsa(endpoint, now);

        Assert.Equal(state == "present" ? "earlier" : null, files.HasRsaCertificate ? File.ReadAllText(files.RsaCertificate) : null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Issue_gives_the_RSA_certificate_of_KMIP_the_same_names(bool exists)
    {
        using var machine = new MachineFolder();
        var (files, clock) = (new EndpointFiles(machine.Layout), new TestClock());
        new EndpointSetup(machine.Layout, clock).CreateIfMissing(IPAddress.Loopback);
        if (exists)
        {
            files.WriteRsaCertificate("earlier");
        }
        else
        {
            var settings = new ServiceSettings(ServiceSettings.Kmip, files.Records.Machine, 15696);
            files.Records.Change(all => all.With(ServiceSettings.Kind, settings));
        }

        new EndpointAuthority(files).Issue(IPAddress.Parse("127.0.0.2"), ["a.example"], clock.Now);

        using var issued = X509Certificate2.CreateFromPemFile(files.RsaCertificate);
        using var key = issued.GetRSAPrivateKey()!;
        Assert.Equal(2048, key.KeySize);
        Assert.True(issued.MatchesHostname("127.0.0.2") && issued.MatchesHostname("a.example"));
    }

    [Fact]
    public void Customers_CA_can_have_an_RSA_key()
    {
        using var machine = new MachineFolder();
        var (layout, clock) = (machine.Layout, new TestClock());
        var setup = new EndpointSetup(layout, clock);
        Assert.False(setup.HasAuthority);
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=customer", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        using var customer = request.CreateSelfSigned(clock.Now, clock.Now.AddYears(20));
        Directory.CreateDirectory(layout.Customer);
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.crt"), customer.ExportCertificatePem());
        File.WriteAllText(Path.Combine(layout.Customer, "customerCA.key"), key.ExportPkcs8PrivateKeyPem());
        Assert.True(setup.HasAuthority);

        setup.CreateIfMissing(IPAddress.Loopback);

        using var issued = X509CertificateLoader.LoadCertificateFromFile(new EndpointFiles(layout).Certificate);
        Assert.Equal("CN=customer", issued.Issuer);
        Assert.Equal(customer.SignatureAlgorithm.Value, issued.SignatureAlgorithm.Value);
    }
}
