using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class TrailCertificatesTests : EmptyDeployment
{
    [Theory]
    [InlineData($"hsms/{HsmA}")]
    [InlineData("ceremony")]
    [InlineData("customer")]
    [InlineData("trail")]
    [InlineData("other-logs/trail-b")]
    public void AddTo_takes_only_the_root_that_issued_the_certificate_of_an_hsm(string place)
    {
        using var root = new TestAuthority("root");
        using var foreign = new TestAuthority("foreign");
        using var hsm = new TestAuthority("hsm", issuer: root);
        Put($"hsms/{HsmA}/owner-hardware.crt", hsm.Pem);
        foreach (var folder in new[] { $"hsms/{HsmA}", "ceremony", "customer", "trail", "other-logs/trail-b" })
        {
            Put($"{folder}/owner-root.crt", folder == place ? root.Pem : foreign.Pem);
        }

        new TrailCertificates(Layout, [Second, First]).AddTo(Directory.CreateDirectory(At("log")).FullName, First);

        Assert.Equal((hsm.Pem, root.Pem), (Text($"log/{HsmA}.crt"), Text("log/owner-root.crt")));
    }

    [Fact]
    public void ReadTrusted_ignores_damaged_and_foreign_roots_in_the_logs()
    {
        using var root = new TestAuthority("root");
        using var foreign = new TestAuthority("foreign");
        using var hsm = new TestAuthority("hsm", issuer: root);
        Deploy(First, Second);
        Put($"hsms/{HsmA}/owner-hardware.crt", hsm.Pem);
        Put("customer/owner-root.crt", "damaged");
        Put("trail/owner-root.crt", foreign.Pem);
        Put("other-logs/trail-a/owner-root.crt", hsm.Pem);
        Assert.Equal("CN=hsm", Subjects(new(Layout, [First])));

        Put("other-logs/trail-b/owner-root.crt", root.Pem);
        Assert.Equal("CN=hsm CN=root", Subjects(new(Layout, [First])));
        Assert.Equal("CN=hsm", Subjects(new(Layout, [])));

        Put("customer/owner-root.crt", root.Pem);
        Assert.Equal("CN=hsm CN=root", Subjects(new(Layout, [])));

        Put("ceremony/owner-root.crt", foreign.Pem);
        Assert.Equal("CN=hsm CN=foreign CN=root", Subjects(new(Layout, [First])));

        static string Subjects(TrailCertificates certificates) => string.Join(' ', certificates.ReadTrusted().Select(one => one.Subject));
    }

    [Fact]
    public void AddTo_keeps_the_files_that_the_log_already_has()
    {
        using var root = new TestAuthority("root");
        Put("ceremony/owner-root.crt", root.Pem);
        Put($"hsms/{HsmA}/owner-hardware.crt", "renewed");
        Put($"log/{HsmA}.crt", "first");
        Put("log/owner-root.crt", "first root");

        new TrailCertificates(Layout, []).AddTo(At("log"), First);

        Assert.Equal(("first", "first root"), (Text($"log/{HsmA}.crt"), Text("log/owner-root.crt")));
    }

    [Fact]
    public void Certificates_that_follow_the_root_in_a_log_are_neither_trusted_nor_copied()
    {
        using var root = new TestAuthority("root");
        using var foreign = new TestAuthority("foreign");
        using var hsm = new TestAuthority("hsm", issuer: root);
        Deploy(First, Second);
        Put($"hsms/{HsmB}/owner-hardware.crt", hsm.Pem);
        var certificates = new TrailCertificates(Layout, [Second]);
        certificates.AddTo(Directory.CreateDirectory(At("log")).FullName, Second);
        Assert.Equal($"{HsmB}.crt", Names("log"));
        Put("other-logs/trail-a/owner-root.crt", root.Pem + foreign.Pem);

        certificates.AddTo(At("log"), Second);

        Assert.Equal(root.Pem, Text("log/owner-root.crt"));
        Assert.Equal(["CN=hsm", "CN=root"], certificates.ReadTrusted().Select(one => one.Subject));
    }
}
