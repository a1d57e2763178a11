using System.Net;
using Microsoft.AspNetCore.Http;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Tests.Clients.Bundles;

/// <summary>The files name the PKCS#11 library, which only this project has beside its tests. A bundle with an application's name connects to no HSM.</summary>
public sealed class BundleInstallationTests : IDisposable
{
    private static readonly string ClusterCa = CreateCa("cluster");
    private static readonly string EndpointCa = CreateCa("endpoint");
    private static readonly string OperatorsCa = CreateCa("operator");
    private static readonly DateTimeOffset Now = new TestClock().Now;
    private static readonly BundleConnection Usual = new(null, null, null);
    private static readonly Bundle Shop = new(1, "cluster-aaaaaaaaaaa", new string('a', 64), ClusterCa, ["127.0.0.2:2224"])
    {
        Application = "shop",
        Issued = Now,
        Endpoint = "https://127.0.0.2:2226",
        Region = "xx-central-1",
        EndpointCa = EndpointCa,
    };

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;
    private readonly ClientFolder _client;

    public BundleInstallationTests()
    {
        _layout = new(_folder["dir"]);
        _client = new(_layout);
    }

    private string Configuration => ClientConfiguration.PathIn(_layout);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Installation_writes_all_files_and_keeps_the_secrets_out_of_its_record()
    {
        await using var server = await ScriptedServer.StartAsync(context =>
            context.Response.WriteAsync("<Error><Message>wrong clock</Message></Error>", context.RequestAborted)
        );
        var given = Shop with
        {
            NextClusterKey = new string('b', 64),
            Endpoint = server.Url.ToString(),
            Pin = "web:the password",
            AccessKeyId = "AKIAEXAMPLE",
            SecretAccessKey = "the secret",
        };

        var (bundle, failure) = await Waiting.ForAsync(
            () => InstallAsync(given, connection: new(null, _folder["own.crt"], _folder["own.key"])),
            result => result.Item2?.StartsWith("no answer", StringComparison.Ordinal) != true
        );

        Assert.True(bundle.IsSame(given));
        Assert.Equal("wrong clock", failure);
        Assert.Equal((ClusterCa, EndpointCa), (_client.FindAuthority()!, _client.FindEndpointAuthority()!));
        Assert.True(File.Exists(_client.LearnedFile));
        Assert.Equal(InstalledPrograms.CloudHsmCli, new FileInfo(Path.Combine(_layout.Programs, "cloudhsm-cli")).LinkTarget);

        var shell = File.ReadAllText(_layout.EnvironmentFile);
        var ofEndpoint = $"""
            export AWS_ACCESS_KEY_ID=AKIAEXAMPLE
            export AWS_SECRET_ACCESS_KEY='the secret'
            export AWS_REGION=xx-central-1
            export AWS_DEFAULT_REGION="$AWS_REGION"
            export AWS_ENDPOINT_URL={ShellWord.Quote(given.Endpoint!)}
            """;
        Assert.Contains("export STRONGROOM_TOKEN_LABEL=hsm1\nexport STRONGROOM_PIN='web:the password'\n", shell);
        Assert.Contains(ofEndpoint, shell);
        Assert.Contains(ofEndpoint, File.ReadAllText(new EndpointFiles(_layout).Environment));

        var record = BundleFiles.ReadInstalled(_layout)!;
        var withoutHistory = record with { FormerClusterKeys = null, FormerHsms = null, FormerEndpoints = null, FormerEndpointCas = null };
        Assert.True(withoutHistory.IsSame(given with { Pin = "web:", AccessKeyId = null, SecretAccessKey = null }));

        var written = File.ReadAllText(Configuration);
        var expected = new ClientConfiguration.Cluster(Shop.Cluster, "hsm1", _client.AuthorityFile, Shop.ClusterKey, [new("127.0.0.2", 2224)])
        {
            NextClusterKeySha256 = given.NextClusterKey,
            LearnedFile = _client.LearnedFile,
            ClientCertPath = _folder["own.crt"],
            ClientKeyPath = _folder["own.key"],
        };
        new ClientConfiguration([expected], new(Path.Combine(_layout.Client, "pkcs11.log"), "info")).Write(_layout);
        Assert.Equal(File.ReadAllText(Configuration), written);
    }

    [Theory]
    [InlineData("cluster-aaaaaaaaaaa", "shop", 0, true)]
    [InlineData("cluster-aaaaaaaaaaa", "billing", -1, false)]
    [InlineData("cluster-bbbbbbbbbbb", "shop", -1, false)]
    public async Task Readers_of_the_credentials_stay_only_for_the_same_application(string cluster, string application, int days, bool stay)
    {
        const UnixFileMode WithGroup = PrivateFile.OwnerOnly | UnixFileMode.GroupRead;
        await InstallAsync(Shop);
        File.SetUnixFileMode(_layout.EnvironmentFile, WithGroup);

        await InstallAsync(Shop with { Cluster = cluster, Application = application, Issued = Now.AddDays(days) });

        Assert.Equal(stay ? WithGroup : PrivateFile.OwnerOnly, File.GetUnixFileMode(_layout.EnvironmentFile));
    }

    [Fact]
    public async Task Earlier_bundle_does_not_bring_back_what_a_newer_one_has_replaced()
    {
        var newer = Shop with { ClusterKey = new string('b', 64), ClusterCa = OperatorsCa, Endpoint = "https://127.0.0.3:2226", EndpointCa = OperatorsCa };
        await InstallAsync(Shop);
        await InstallAsync(Shop, newer with { Application = null });
        Assert.Equal(OperatorsCa, _client.FindAuthority());

        var (bundle, failure) = await InstallAsync(Shop);

        Assert.Null(failure);
        Assert.Equal(newer.ClusterKey, ReadMember("cluster_key_sha256"));
        Assert.Equal(newer.Endpoint, bundle.Endpoint);
        Assert.Equal(OperatorsCa, _client.FindEndpointAuthority());
    }

    [Fact]
    public async Task Removed_CA_of_the_endpoint_returns_only_with_a_newer_bundle()
    {
        await InstallAsync(Shop);
        _client.WriteAuthority(OperatorsCa);
        new EndpointFiles(_layout).WriteAuthority(OperatorsCa);

        await InstallAsync(Shop);
        Assert.Equal(ClusterCa + OperatorsCa, _client.FindAuthority());
        Assert.Equal(OperatorsCa, _client.FindEndpointAuthority());

        await InstallAsync(Shop, newer: Shop);
        Assert.Equal(EndpointCa + OperatorsCa, _client.FindEndpointAuthority());
    }

    [Fact]
    public async Task Repetition_keeps_the_operators_choices_unless_options_replace_them()
    {
        File.WriteAllText(_folder["own.crt"], "");
        await InstallAsync(Shop, connection: new(null, _folder["own.crt"], _folder["own.key"]));
        var edited = File.ReadAllText(Configuration).Replace("\"hsm1\"", "\"mine\"", StringComparison.Ordinal);
        File.WriteAllText(Configuration, edited.Replace("\"127.0.0.2\"", "\"localhost\"", StringComparison.Ordinal));

        await InstallAsync(Shop);
        Assert.Equal((_folder["own.crt"], _folder["own.key"]), (ReadMember("client_cert_path"), ReadMember("client_key_path")));
        Assert.Contains("localhost", ReadMember("hsms"));
        Assert.Contains("export STRONGROOM_TOKEN_LABEL=mine\n", File.ReadAllText(_layout.EnvironmentFile));

        await InstallAsync(Shop, connection: new(IPAddress.Loopback, _folder["new.crt"], _folder["new.key"]));
        Assert.Equal(_folder["new.crt"], ReadMember("client_cert_path"));
        Assert.DoesNotContain("localhost", ReadMember("hsms"));
    }

    [Fact]
    public async Task Record_keeps_the_former_addresses_when_the_named_address_is_not_of_a_drill()
    {
        var moved = Shop with { Hsms = ["127.0.0.3:2224"] };

        await InstallAsync(Shop, moved, new(IPAddress.Loopback, null, null));

        Assert.Equal("127.0.0.2:2224", Assert.Single(BundleFiles.ReadInstalled(_layout)!.FormerHsms!));
    }

    private static string CreateCa(string name)
    {
        using var authority = new TestAuthority(name);
        return authority.Pem;
    }

    private string ReadMember(string name) => $"{ClientConfiguration.FindEntry(_layout, Shop.Cluster)![name]}";

    private Task<(Bundle Bundle, string? EndpointFailure)> InstallAsync(Bundle given, Bundle? newer = null, BundleConnection? connection = null) =>
        BundleInstallation.RunAsync(_layout, given, newer, connection ?? Usual, TestContext.Current.CancellationToken);
}
