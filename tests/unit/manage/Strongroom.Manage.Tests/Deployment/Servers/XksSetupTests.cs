using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Servers;

public sealed class XksSetupTests
{
    private static readonly XksStores Stores = new(new Layout("/srv"), TimeProvider.System);
    private static readonly XksStore Store = new(
        "/kms/xks/v1",
        [new XksCredential("ID", "secret", DateTimeOffset.UnixEpoch)],
        ["a"],
        ["arn:aws:iam::1:user/x"]
    );

    /// <summary>A store that gets another key must not open to everybody.</summary>
    [Fact]
    public void Settings_that_are_not_given_stay_unchanged()
    {
        Assert.Equivalent(Store with { Keys = ["b"] }, Stores.WithKeysAndCallers(Store, ["b"], []));
        Assert.Equivalent(Store with { Principals = ["*"] }, Stores.WithKeysAndCallers(Store, [], ["*"]));
    }

    /// <summary>A new password must not open the proxy to clients without a certificate.</summary>
    [Fact]
    public void Serve_keeps_the_client_authority_unless_it_is_named()
    {
        var old = new XksRecord(XksRecord.CurrentFormat, "cluster-1", "127.0.0.1:1", "c", "k", "user", "password")
        {
            ClientAuthority = "/ca.crt",
            ClientName = "aws",
        };
        Assert.Equal(("/ca.crt", "aws"), XksSetup.MergeClientSettings(old, null, null));
        Assert.Equal(("/other.crt", "aws"), XksSetup.MergeClientSettings(old, "/other.crt", null));
        Assert.Equal(Path.GetFullPath("ca.crt"), XksSetup.MergeClientSettings(old, "ca.crt", null).Authority);
        Assert.Equal(("/ca.crt", "other"), XksSetup.MergeClientSettings(old, null, "other"));
        Assert.Equal(("/ca.crt", null), XksSetup.MergeClientSettings(old, null, ""));
        Assert.Equal((null, null), XksSetup.MergeClientSettings(old, "", null));
        Assert.Equal((null, null), XksSetup.MergeClientSettings(null, null, null));
        Assert.Throws<RefusalException>(() => XksSetup.MergeClientSettings(null, null, "aws"));
        Assert.Throws<RefusalException>(() => XksSetup.MergeClientSettings(old, "", "aws"));
    }

    [Fact]
    public void A_store_whose_last_credential_was_removed_gets_a_new_one() =>
        Assert.Single(Stores.WithKeysAndCallers(Store with { Credentials = [] }, [], []).Credentials);

    [Theory]
    [InlineData("a label")]
    [InlineData("a/b")]
    [InlineData("")]
    public void Key_names_that_AWS_cannot_use_are_refused(string label) => Assert.Throws<RefusalException>(() => Stores.WithKeysAndCallers(Store, [label], []));

    [Fact]
    public void A_store_without_keys_is_refused() => Assert.Throws<RefusalException>(() => Stores.WithKeysAndCallers(Store with { Keys = [] }, [], []));

    [Fact]
    public async Task Serve_tries_the_password_and_stores_all_settings_and_keeps_the_clients_when_it_is_repeated()
    {
        var (cancel, clock) = (TestContext.Current.CancellationToken, new TestClock());
        await using var site = new ScriptedServingHsm();
        await using var supervisor = new ScriptedSupervisor(site.Layout.SupervisorSocket);
        var (setup, options) = (new XksSetup(site.Layout, clock), PrepareProxy(site));
        site.Hsm.On((AttachRequest asked) => new AttachReply(asked.Ticket is { Length: > 0 }));
        site.Note((LoginRequest asked) => $"{(UserType)asked.UserType} {Encoding.UTF8.GetString(asked.Pin.Span)}", new LoginReply(new byte[1], 3600));
        var expected = new XksRecord(XksRecord.CurrentFormat, site.Cluster.Cluster, options.Listen, options.Certificate, options.Key, "proxy", "first")
        {
            ClientAuthority = options.ClientAuthority,
            ClientName = "aws",
            Said = clock.Now,
        };
        Assert.False(XksSetup.IsOn(site.Layout));
        var lent = new LentFiles(site.Layout);
        lent.CreateFolderOnce(() => []);

        Assert.Equal(expected, await setup.ServeAsync(options, () => "first"u8.ToArray(), cancel));
        var sources = Directory.GetFiles(lent.Folder, "*.source").Select(File.ReadAllText).Select(Path.GetFileName);
        Assert.Equal("ca.crt proxy.crt proxy.key", string.Join(' ', sources.Order(StringComparer.Ordinal)));
        using var running = new TcpListener(IPEndPoint.Parse(options.Listen));
        running.Start();
        var relative = options with
        {
            Certificate = Path.GetRelativePath(".", options.Certificate),
            Key = Path.GetRelativePath(".", options.Key),
            ClientAuthority = null,
            ClientName = null,
        };
        await setup.ServeAsync(relative, () => "second"u8.ToArray(), cancel);
        site.Hsm.Refuse(Function.Login, Ckr.PinIncorrect, "wrong password");
        await Assert.ThrowsAnyAsync<HsmRefusedException>(() => setup.ServeAsync(options, () => "wrong"u8.ToArray(), cancel));

        Assert.Equal(expected with { Password = "second" }, XksSetup.FileOf(site.Layout).Read());
        Assert.Equal("User proxy:first; User proxy:second", site.Calls);
        Assert.Equal(2, supervisor.Verbs.Count(verb => verb == SupervisorVerb.Reload));
        Assert.True(XksSetup.IsOn(site.Layout));
    }

    [Fact]
    public async Task Serve_refuses_wrong_options_before_it_asks_for_the_password()
    {
        await using var site = new ScriptedServingHsm();
        var options = PrepareProxy(site);
        (XksProxyOptions Options, string Reason)[] cases =
        [
            (options with { Cluster = "cluster-zzzzzzzzzzz" }, "There is no cluster cluster-zzzzzzzzzzz"),
            (options with { Listen = "nowhere" }, "'nowhere' is not an IP address and port"),
            (options with { Listen = $"{site.EndPoint.Address}" }, "is not an IP address and port"),
            (options with { Listen = $"{site.EndPoint}" }, $"Another program already listens at {site.EndPoint}."),
            (options with { ClientAuthority = options.Key }, $"{options.Key} has no certificate."),
            (options with { ClientAuthority = null }, "--client-name needs --client-authority"),
        ];

        foreach (var (wrong, reason) in cases)
        {
            var setup = new XksSetup(site.Layout, TimeProvider.System);
            var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
                setup.ServeAsync(wrong, () => throw new InvalidOperationException(), TestContext.Current.CancellationToken)
            );
            Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        }
    }

    private static XksProxyOptions PrepareProxy(ScriptedServingHsm site)
    {
        var folder = site.Folder;
        var listens = $"{site.EndPoint.Address}:18443";
        var options = new XksProxyOptions(null, listens, folder.PathOf("proxy.crt"), folder.PathOf("proxy.key"), "proxy", folder.PathOf("ca.crt"), "aws");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var certificate = new CertificateRequest("CN=proxy", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(options.Certificate, certificate.ExportCertificatePem());
        File.WriteAllText(options.Key, key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(options.ClientAuthority!, ScriptedServingHsm.Authority);
        new EndpointFiles(site.Layout).CreateFolder();
        return options;
    }
}
