using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Servers.Endpoint.Certifying;

public sealed class EndpointSetupTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _clock = new();
    private readonly IPAddress _address = TestHsm.RandomLoopback();
    private readonly Layout _layout;
    private readonly EndpointFiles _files;
    private readonly EndpointSetup _setup;

    public EndpointSetupTests()
    {
        _layout = new(_folder.Path);
        _files = new(_layout);
        _setup = new(_layout, _clock);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Run_creates_a_certificate_and_an_admin_once()
    {
        var made = _setup.CreateIfMissing(_address, 4443, "xx-west-1", names: "kms.example,127.0.0.9");
        var certificate = _files.ReadCertificate();

        Assert.Equal(($"https://{_address}:4443", "xx-west-1"), (made.Url, made.Region));
        Assert.True(IsValidFor($"{_address}") && IsValidFor("kms.example") && IsValidFor("127.0.0.9"));
        Assert.False(IsValidFor("other.example"));
        Assert.Equal("kms.example,127.0.0.9", Setting.Read(_files.Records.ReadNewest(), Setting.EndpointNames));
        Assert.Contains("export AWS_ACCESS_KEY_ID=", File.ReadAllText(_files.Environment), StringComparison.Ordinal);
        Assert.DoesNotContain("PRIVATE KEY", _files.ReadAuthority(), StringComparison.Ordinal);
        Assert.Equal(made, _setup.CreateIfMissing(IPAddress.Loopback));
        Assert.Equal(certificate, _files.ReadCertificate());
    }

    [Fact]
    public void Run_keeps_the_access_key_CA_and_origins_when_the_endpoint_was_deleted()
    {
        _setup.CreateIfMissing(_address);
        _setup.AllowOrigins(["https://a.example"]);
        var before = (File.ReadAllText(_files.Environment), _files.ReadAuthority());
        _files.Delete();

        Assert.Equal("https://a.example", _setup.CreateIfMissing(_address).Origins);
        Assert.Equal(before, (File.ReadAllText(_files.Environment), _files.ReadAuthority()));
    }

    [Fact]
    public void Run_allows_plain_HTTP_only_on_loopback()
    {
        var refusal = Assert.Throws<RefusalException>(() => _setup.CreateIfMissing(IPAddress.Any, plainHttp: true));

        Assert.Equal(Problem.AddressUnusable, refusal.Problem);
        Assert.False(_files.Exist);
        Assert.Equal("http://[::1]:80", _setup.CreateIfMissing(IPAddress.IPv6Loopback, 80, plainHttp: true).Url);
    }

    [Fact]
    public void Certify_replaces_the_names_only_when_some_are_given()
    {
        Assert.Throws<RefusalException>(() => _setup.Certify(null));
        _setup.CreateIfMissing(_address, names: "a.example");
        var first = _files.ReadCertificate();

        _setup.Certify(null);
        Assert.NotEqual(first, _files.ReadCertificate());
        Assert.True(IsValidFor("a.example"));

        _setup.Certify("b.example");
        Assert.Equal((false, true), (IsValidFor("a.example"), IsValidFor("b.example")));
        Assert.Equal("b.example", _files.Read()!.Names);
        Assert.Equal("b.example", Setting.Read(_files.Records.ReadNewest(), Setting.EndpointNames));
    }

    [Theory]
    [InlineData(8, 2040)]
    [InlineData(9, 2049)]
    public void Certify_extends_the_CA_with_the_same_key_in_its_last_year(int years, int end)
    {
        _setup.CreateIfMissing(_address);
        using var before = X509Certificate2.CreateFromPem(_files.ReadAuthority());
        _clock.Jump(_clock.Now.AddYears(years).AddMonths(6) - _clock.Now);

        _setup.Certify(null);

        using var after = X509Certificate2.CreateFromPem(_files.ReadAuthority());
        Assert.Equal(end, after.NotAfter.ToUniversalTime().Year);
        Assert.Equal(before.GetPublicKey(), after.GetPublicKey());
        Assert.True(IsValidFor($"{_address}"));
    }

    [Fact]
    public void AllowOrigins_replaces_the_earlier_ones()
    {
        _setup.CreateIfMissing(_address);

        _setup.AllowOrigins(["https://a", "https://b", "https://a"]);
        Assert.Equal(["https://a", "https://b"], _files.Read()!.AllOrigins);

        _setup.AllowOrigins([]);
        Assert.Null(_files.Read()!.Origins);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Move_issues_a_certificate_unless_it_is_kept(bool keepsCertificate)
    {
        _setup.CreateIfMissing(_address);

        _setup.Move(IPAddress.Loopback, keepsCertificate);

        Assert.Equal("127.0.0.1", _files.Read()!.Address);
        Assert.Equal(!keepsCertificate, IsValidFor("127.0.0.1"));
        Assert.Contains("https://127.0.0.1:", File.ReadAllText(_files.Environment), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "a.example,b.example", true)]
    [InlineData("awaits", "a.example,b.example", false)]
    [InlineData("new CA", "a.example", false)]
    public void AddNames_issues_a_certificate_only_from_the_CA_in_use(string state, string names, bool isIssued)
    {
        _setup.CreateIfMissing(_address, names: "a.example");
        if (state == "awaits")
        {
            _setup.MarkAwaitsCertificate();
        }

        if (state == "new CA")
        {
            new EndpointAuthority(_files).Create(_clock.Now);
        }

        _setup.AddNames(["b.example"]);
        var certificate = _files.ReadCertificate();
        _setup.AddNames(["a.example"]);

        Assert.Equal((names, isIssued), (_files.Read()!.Names, IsValidFor("b.example")));
        Assert.Equal(certificate, _files.ReadCertificate());
    }

    [Fact]
    public void SetChartNames_removes_only_names_that_came_from_the_chart()
    {
        _setup.CreateIfMissing(_address, names: "shared.example");
        _setup.AddNames(["earlier.example"]);
        _setup.SetChartNames(["service.example", "shared.example", "extra.example"]);
        Assert.True(IsValidFor("extra.example"));

        _setup.SetChartNames(["service.example"]);
        _setup.SyncWithRecords();
        var certificate = _files.ReadCertificate();
        _setup.SetChartNames(["service.example"]);

        Assert.False(IsValidFor("extra.example"));
        Assert.All(["shared.example", "earlier.example", "service.example"], name => Assert.True(IsValidFor(name)));
        Assert.Equal(certificate, _files.ReadCertificate());
    }

    [Fact]
    public void SetChartNames_postpones_a_removal_while_clients_lack_the_new_CA()
    {
        _setup.CreateIfMissing(_address);
        _setup.SetChartNames(["service.example", "extra.example"]);
        new EndpointAuthority(_files).Create(_clock.Now);

        _setup.SetChartNames(["service.example"]);
        Assert.True(IsValidFor("extra.example"));

        _setup.Certify(names: null);
        _setup.SetChartNames(["service.example"]);
        Assert.False(IsValidFor("extra.example"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Follow_adds_shared_names_unless_clients_lack_the_new_CA(bool hasNewAuthority)
    {
        _setup.CreateIfMissing(_address, names: "a.example");
        _files.Records.Change(all => Setting.Write(all, Setting.EndpointNames, "b.example"));
        _files.Records.Change(all => Setting.Write(all, Setting.EndpointOrigins, "https://c"));
        if (hasNewAuthority)
        {
            new EndpointAuthority(_files).Create(_clock.Now);
        }

        _setup.SyncWithRecords();
        var certificate = _files.ReadCertificate();
        _setup.SyncWithRecords();

        Assert.Equal((true, !hasNewAuthority), (IsValidFor("a.example"), IsValidFor("b.example")));
        Assert.Equal("https://c", _files.Read()!.Origins);
        Assert.Equal(certificate, _files.ReadCertificate());
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData(null, true, true)]
    [InlineData("same", false, true)]
    [InlineData("other", false, false)]
    [InlineData("other", true, false)]
    public void Adopt_keeps_a_free_address_unless_another_is_given(string? given, bool isTrial, bool stays)
    {
        _setup.CreateIfMissing(_address);
        var certificate = _files.ReadCertificate();
        var wanted = given == "same" ? _address : IPAddress.Loopback;

        var adopted = _setup.Adopt(given is null ? null : wanted, isTrial, out var isWhereItWas);

        Assert.Equal((stays, isTrial, false), (isWhereItWas, adopted.IsOfDrill, adopted.AwaitsCertificate));
        Assert.Equal(stays ? _address : IPAddress.Loopback, _files.Read()!.Listens.Address);
        Assert.Equal(stays, certificate == _files.ReadCertificate());
        Assert.True(IsValidFor(adopted.Address));
        Assert.Contains(adopted.Url, File.ReadAllText(_files.Environment), StringComparison.Ordinal);
        Assert.Equal(isTrial, _setup.Certify(null).IsOfDrill);
        Assert.False(_setup.Certify("own.example").IsOfDrill);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Adopt_leaves_a_taken_address_and_moves_a_proxy_that_shared_it(bool isShared)
    {
        using var other = new TcpListener(_address, 0);
        other.Start();
        _setup.CreateIfMissing(_address, ((IPEndPoint)other.LocalEndpoint).Port);
        var listens = isShared ? $"{_address}:443" : "127.0.0.2:443";
        XksSetup.FileOf(_layout).Change(_ => new XksRecord(XksRecord.CurrentFormat, "c", listens, "c", "k", "u", "p"));

        var adopted = _setup.Adopt(null, isTrial: false, out var isWhereItWas);

        Assert.False(isWhereItWas);
        Assert.NotEqual(_address, adopted.Listens.Address);
        Assert.Equal(isShared ? $"{adopted.Address}:443" : listens, XksSetup.FileOf(_layout).Read()!.Listens);
    }

    [Fact]
    public void Adopt_awaits_a_certificate_when_the_backup_has_no_endpoint()
    {
        _layout.Create();

        _setup.Adopt(_address, isTrial: false, out var isWhereItWas);

        Assert.Equal((false, true), (isWhereItWas, _files.Read()!.AwaitsCertificate));
        Assert.Equal($"https://{_address}:{EndpointRecord.DefaultPort}", _files.Read()!.Url);
        Assert.Equal(EndpointRecord.DefaultRegion, _files.Read()!.Region);
        Assert.True(IsValidFor($"{_address}"));
    }

    [Fact]
    public void Certificate_is_valid_from_five_minutes_ago_until_its_CA_ends_and_is_no_CA()
    {
        _setup.CreateIfMissing(_address);
        _clock.Jump(TimeSpan.FromDays(1));

        _setup.Certify(null);

        using var certificate = X509Certificate2.CreateFromPem(_files.ReadCertificate());
        using var authority = X509Certificate2.CreateFromPem(_files.ReadAuthority());
        Assert.Equal(_clock.Now.AddMinutes(-5).UtcDateTime, certificate.NotBefore.ToUniversalTime());
        Assert.Equal(_clock.Start.AddYears(10).UtcDateTime, certificate.NotAfter.ToUniversalTime());
        Assert.False(certificate.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
        Assert.Equal(X509KeyUsageFlags.DigitalSignature, certificate.Extensions.OfType<X509KeyUsageExtension>().Single().KeyUsages);
        Assert.Equal("1.3.6.1.5.5.7.3.1", certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages[0].Value);
        Assert.Single(certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>());
        var fingerprint = EndpointAuthority.FingerprintOf(_files.ReadAuthority());
        Assert.Equal(SHA256.HashData(authority.RawData), Convert.FromHexString(string.Concat(fingerprint.Split(':'))));
        Assert.False(_files.HasRsaCertificate);
    }

    [Fact]
    public void Follow_issues_an_awaited_certificate_only_when_the_records_of_the_KMS_have_arrived()
    {
        _setup.SyncWithRecords();
        Assert.False(_files.Exist);
        _setup.CreateIfMissing(_address);
        _setup.MarkAwaitsCertificate();
        _setup.AddNames(["a.example"]);
        _setup.SyncWithRecords();
        Assert.Equal((true, false), (_files.Read()!.AwaitsCertificate, IsValidFor("a.example")));
        var records = Setting.Write(_files.Records.ReadNewest(), Setting.EndpointNames, "b.example");
        _files.Records.Update(local => local with { Committed = records, Home = RecordHome.SharedKms, Revision = 1 });

        _setup.SyncWithRecords();

        Assert.Equal((false, true), (_files.Read()!.AwaitsCertificate, IsValidFor("a.example")));
        Assert.True(IsValidFor("b.example"));
    }

    [Fact]
    public void Adopt_keeps_plain_HTTP_on_loopback()
    {
        _setup.CreateIfMissing(_address, plainHttp: true);

        var adopted = _setup.Adopt(IPAddress.Any, isTrial: false, out var isWhereItWas);

        Assert.Equal((true, $"{_address}"), (isWhereItWas, adopted.Address));
        Assert.Equal("127.0.0.1", _setup.Adopt(IPAddress.Loopback, isTrial: false, out _).Address);
    }

    [Fact]
    public void Adopt_keeps_the_settings_and_the_wait_for_a_certificate()
    {
        var before = _setup.CreateIfMissing(_address, 4443, "xx-west-1", names: "a.example");
        _setup.MarkAwaitsCertificate();

        _setup.Adopt(IPAddress.Loopback, isTrial: false, out _);

        Assert.Equal(before with { Address = "127.0.0.1", AwaitsCertificate = true }, _files.Read());
        Assert.True(IsValidFor("a.example"));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(0, true)]
    public void Follow_ends_the_wait_when_the_KMS_has_imported_the_records(long revision, bool awaits)
    {
        _setup.CreateIfMissing(_address);
        _setup.MarkAwaitsCertificate();
        _files.Records.Update(local => local with { Revision = revision });

        _setup.SyncWithRecords();

        Assert.Equal(awaits, _files.Read()!.AwaitsCertificate);
    }

    [Fact]
    public void Follow_keeps_an_installed_certificate_when_the_wait_ends()
    {
        _setup.CreateIfMissing(_address);
        File.WriteAllText(_files.InstalledAuthority, "");
        var installed = _files.ReadCertificate();
        _setup.MarkAwaitsCertificate();
        _files.Records.Update(local => local with { Home = RecordHome.SharedKms, Revision = 1 });

        _setup.SyncWithRecords();

        Assert.Equal((false, installed), (_files.Read()!.AwaitsCertificate, _files.ReadCertificate()));
    }

    [Fact]
    public void Run_changes_no_records_that_several_machines_share()
    {
        _setup.CreateIfMissing(_address, names: "a.example");
        _files.Delete();
        _files.Records.Update(local => local with { Home = RecordHome.SharedKms, Revision = 1 });

        _setup.CreateIfMissing(_address, names: "b.example");

        Assert.Equal("a.example", Setting.Read(_files.Records.Read(), Setting.EndpointNames));
        Assert.True(IsValidFor("b.example"));
    }

    [Fact]
    public void Run_adds_the_admin_beside_existing_users()
    {
        _layout.Create();
        _files.Identities.Change(record => record.WithUser(record.Accounts[0], "app", _clock.Now));

        _setup.CreateIfMissing(_address);

        var names = _files.Identities.Read().Record.Users.Select(user => user.Name);
        Assert.Equal("admin app", string.Join(' ', names.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData("127.0.0.1", false, true)]
    [InlineData(null, true, false)]
    [InlineData("127.0.0.1", true, false)]
    [InlineData("0.0.0.0", true, true)]
    public void Adopt_keeps_a_network_address_in_a_trial_only_when_it_is_given(string? given, bool isTrial, bool stays)
    {
        // Port 0 is always free.
        _setup.CreateIfMissing(IPAddress.Any, port: 0);

        var adopted = _setup.Adopt(given is null ? null : IPAddress.Parse(given), isTrial, out var isWhereItWas);

        Assert.Equal((stays, !stays), (isWhereItWas, IPAddress.IsLoopback(adopted.Listens.Address)));
    }

    [Fact]
    public void Restored_endpoint_keeps_its_certificate_while_its_CA_is_unknown()
    {
        _setup.CreateIfMissing(_address);
        var before = (_files.ReadAuthority(), _files.ReadCertificate());
        _files.Records.Change(all => Setting.Write(all, Setting.EndpointAuthority, null));

        _setup.AddNames(["a.example"]);
        _setup.Adopt(IPAddress.Loopback, isTrial: false, out _);
        _files.Records.Update(local => local with { Home = RecordHome.SharedKms, Revision = 1 });
        _setup.SyncWithRecords();

        Assert.True(_files.Read()!.AwaitsCertificate);
        Assert.Equal(before, (_files.ReadAuthority(), _files.ReadCertificate()));
    }

    [Fact]
    public void Refused_changes_leave_no_settings_for_a_later_endpoint()
    {
        _layout.Create();
        _files.CreateFolder();
        Assert.Throws<RefusalException>(() => _setup.Certify("a.example"));
        Assert.Throws<RefusalException>(() => _setup.AllowOrigins(["https://a.example"]));

        _setup.CreateIfMissing(_address);
        _setup.SyncWithRecords();

        Assert.Null(_files.Read()!.Names);
        Assert.Null(_files.Read()!.Origins);
    }

    private bool IsValidFor(string host)
    {
        using var certificate = X509Certificate2.CreateFromPemFile(_files.Certificate, _files.Key);
        using var authority = X509Certificate2.CreateFromPem(_files.ReadAuthority());
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.ApplicationPolicy.Add(new("1.3.6.1.5.5.7.3.1"));
        chain.ChainPolicy.VerificationTime = _clock.Now.AddMinutes(-1).UtcDateTime;
        chain.ChainPolicy.VerificationTimeIgnored = false;
        return chain.Build(certificate) && certificate.MatchesHostname(host, allowCommonName: false);
    }
}
