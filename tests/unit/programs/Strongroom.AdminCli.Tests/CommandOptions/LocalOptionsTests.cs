using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Usage;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.AdminCli.Tests.CommandOptions;

/// <summary>The options of commands that need only a folder, and no running server.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class LocalOptionsTests : IDisposable
{
    private const string Headings = "month,cluster,account,HSM-hours,operations,backup GiB-hours";
    private const string November = "2026-11,cluster-abcdefghijk,,10.00,0,0.000";
    private const string December = "2026-12,cluster-abcdefghijk,,20.00,0,0.000";

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public LocalOptionsTests()
    {
        _layout = new(_folder.Path);
    }

    [Fact]
    public async Task Usage_prints_comma_separated_values_of_all_months_or_of_one()
    {
        WriteUsage();

        Assert.Equal($"{Headings}\n{November}\n{December}\n", await RunAsync("usage", "show", "--csv"));
        Assert.Equal($"{Headings}\n{December}\n", await RunAsync("usage", "show", "--csv", "--month", "2026-12"));
    }

    [Fact]
    public async Task Usage_adds_the_cost_from_a_price_list()
    {
        WriteUsage();
        File.WriteAllText(_folder["list.json"], """{"currency":"EUR","hsm_hour":1.5,"million_operations":0,"backup_gib_month":0}""");

        var printed = await RunAsync("usage", "show", "--csv", "--prices", _folder["list.json"]);

        Assert.Equal($"{Headings},EUR\n{November},15.00\n{December},30.00\n", printed);
    }

    [Fact]
    public async Task Usage_prefers_the_named_price_list_to_the_stored_one()
    {
        WriteUsage();
        new PriceList("USD", 7, 0, 0).Write(_layout);
        File.WriteAllText(_folder["list.json"], """{"currency":"EUR","hsm_hour":1.5}""");

        var printed = await RunAsync("usage", "show", "--csv", "--prices", _folder["list.json"]);

        Assert.Equal($"{Headings},EUR\n{November},15.00\n{December},30.00\n", printed);
        Assert.Equal($"{Headings},USD\n{November},70.00\n{December},140.00\n", await RunAsync("usage", "show", "--csv"));
    }

    [Fact]
    public async Task Logs_prints_the_last_lines_as_text_or_as_json()
    {
        File.WriteAllText(_layout.ServersLog, "one\ntwo\nthree\n");

        Assert.Equal("servers  two\nservers  three\n", await RunAsync("logs", "--lines", "2"));
        Assert.Equal("""{"source":"servers","line":"three"}""" + "\n", await RunAsync("logs", "--lines", "1", "--json"));
    }

    [Fact]
    public async Task Logs_follows_new_lines_until_it_is_interrupted()
    {
        File.WriteAllText(_layout.ServersLog, "old\n");
        string[] words = ["logs", "--dir", _folder.Path, "--hsm", "servers", "--follow"];

        var printed = await RealCommands.InterruptAsync(words, () => File.AppendAllText(_layout.ServersLog, "new\n"));

        Assert.Equal("servers  old\nservers  new\n", printed);
    }

    [Fact]
    public async Task Ceremony_create_writes_unencrypted_CAs_with_the_name_of_the_organisation()
    {
        await RealCommands.RunAsync("ceremony", "create", "--out", _folder["roots"], "--no-passphrase", "--organisation", "Example Ltd");

        var roots = new CeremonyRoots(_folder["roots"]);
        Assert.False(roots.AreEncrypted);
        foreach (var kind in Enum.GetValues<RootKind>())
        {
            using var certificate = X509Certificate2.CreateFromPem(roots.Certificate(kind));
            Assert.Contains("O=Example Ltd", certificate.Subject, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Iam_user_create_uses_the_named_account()
    {
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);

        await RunAsync("iam", "account", "create", "444455556666");
        await RunAsync("iam", "user", "create", "app", "--account", "444455556666");

        var user = Assert.Single(new EndpointFiles(_layout).Identities.Read().Record.Users, one => one.Name == "app");
        Assert.Equal("444455556666", user.Account);
    }

    [Fact]
    public async Task Endpoint_origins_removes_the_allowed_pages()
    {
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        await RunAsync("endpoint", "cors", "set", "https://app.example");
        Assert.Equal("https://app.example", Assert.Single(new EndpointFiles(_layout).Read()!.AllOrigins));

        await RunAsync("endpoint", "cors", "set", "--none");

        Assert.Empty(new EndpointFiles(_layout).Read()!.AllOrigins);
    }

    [Theory]
    [InlineData("cors", "https://app.example")]
    [InlineData("proxy-protocol", "10.0.1.0/24")]
    public async Task Endpoint_shows_the_list_that_was_set(string list, string entry)
    {
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        await RunAsync("endpoint", list, "set", entry);

        await Assert.ThrowsAsync<RefusalException>(() => RunAsync("endpoint", list, "set"));

        Assert.Equal(entry, (string?)Assert.Single(JsonNode.Parse(await RunAsync("endpoint", list, "list", "--json"))!.AsArray()));
    }

    [Fact]
    public async Task Iam_show_prints_json()
    {
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);

        var shown = JsonNode.Parse(await RunAsync("iam", "show", "--json"))!;

        Assert.False((bool)shown["enabled"]!);
        Assert.EndsWith(":user/admin", (string?)Assert.Single(shown["writers"]!.AsArray()), StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private Task<string> RunAsync(params string[] words) => RealCommands.RunAsync([.. words, "--dir", _folder.Path]);

    private void WriteUsage()
    {
        UsageMonth[] months = [new("2026-11", "cluster-abcdefghijk", "", 10, 0, 0), new("2026-12", "cluster-abcdefghijk", "", 20, 0, 0)];
        UsageFile.Write(_layout, UsageRecord.Empty with { Months = months });
    }
}
