using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Clients.Bundles.TrustedCasTests;

namespace Strongroom.Manage.Tests.Deployment.Clients.Bundles;

/// <summary>Each installation here is refused before it writes. AdminCli.Tests has the programs that the written files name.</summary>
public sealed class BundleInstallationTests : IDisposable
{
    private static readonly DateTimeOffset Now = new TestClock().Now;
    private static readonly Bundle Shop = new(1, "cluster-aaaaaaaaaaa", new string('a', 64), Pem("a"), ["192.0.2.1:2223"])
    {
        Application = "shop",
        Issued = Now,
    };

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;
    private string? _remedy;

    public BundleInstallationTests() => _layout = new(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Installation_refuses_the_folder_of_a_deployment()
    {
        DeploymentFile.Change(_layout, record => record);
        Assert.Contains("is the folder of a deployment", await RefusalOfAsync(Shop), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Installation_refuses_older_credentials_of_the_same_application(bool isFromInit)
    {
        File.WriteAllText(_layout.EnvironmentFile, "");
        BundleFiles.WriteInstalled(_layout, Shop);

        var message = await RefusalOfAsync(Shop with { Issued = isFromInit ? null : Now.AddSeconds(-1) });

        Assert.Contains("has credentials of shop, and this bundle has older ones", message, StringComparison.Ordinal);
        Assert.Equal(Now, BundleFiles.ReadInstalled(_layout)!.Issued);
        Assert.EndsWith($"first delete {_layout.EnvironmentFile}.", _remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Installation_refuses_a_stale_password_and_a_bundle_without_credentials()
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.On((GetClusterTrustRequest _) => new GetClusterTrustReply(ScriptedServingHsm.Key, "", "CA", []));
        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([]));
        site.Hsm.On<LoginRequest, LoginReply>(asked =>
        {
            site.Note($"{(UserType)asked.UserType} {Encoding.UTF8.GetString(asked.Pin.Span)}");
            throw new HsmRefusedException("", Ckr.PinIncorrect, "refused");
        });
        var anonymous = new Bundle(1, MachineFolder.ClusterName, ScriptedServingHsm.Key, Pem("a"), [$"{site.EndPoint}"]);

        Assert.Equal("The bundle is stale: the cluster refuses its password for web.", await RefusalOfAsync(anonymous with { Pin = "web:a:b" }));
        Assert.Equal("UnattendedUser web:a:b", site.Calls);
        Assert.Equal(BundleInstallation.NewCredentialsAdvice, _remedy);

        File.WriteAllText(_layout.EnvironmentFile, "");
        BundleFiles.WriteInstalled(_layout, anonymous with { Pin = "web:" });
        Assert.Contains("has credentials of web, and this bundle has none", await RefusalOfAsync(anonymous), StringComparison.Ordinal);
    }

    [Fact]
    public void Warning_names_only_the_CAs_that_the_operator_has_added()
    {
        new ClientFolder(_layout).Create();
        new EndpointFiles(_layout).WriteAuthority(Pem("ax"));

        var warning = BundleInstallation.DescribeAddedCas(_layout, Shop with { EndpointCa = Pem("a") });

        Assert.Contains("lacks: CN=x.", warning, StringComparison.Ordinal);
        Assert.Null(BundleInstallation.DescribeAddedCas(_layout, Shop with { EndpointCa = Pem("xa") }));
    }

    private async Task<string> RefusalOfAsync(Bundle bundle)
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            BundleInstallation.RunAsync(_layout, bundle, null, new(null, null, null), TestContext.Current.CancellationToken)
        );
        _remedy = refusal.Remedy;
        return refusal.Message;
    }
}
