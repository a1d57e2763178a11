using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Changing;

namespace Strongroom.Manage.Tests.Deployment.Servers.Endpoint.Changing;

public sealed class EndpointChangesTests : IAsyncDisposable
{
    private readonly ScriptedMachine _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private EndpointChanges Changes => new(_machine.Layout, _machine, TimeProvider.System);

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData("127.0.0.1", 443, "Europe", "a", "not a valid region")]
    [InlineData("127.0.0.1", 0, "xx-west-1", "a", "A port is")]
    [InlineData("127.0.0.1", 65536, "xx-west-1", "a", "A port is")]
    [InlineData("localhost", 1, "xx-west-1", "a", "not an IP address")]
    [InlineData("127.0.0.1", 65535, "xx-west-1", "a b", "neither a DNS name")]
    public async Task Create_refuses_bad_values(string address, int port, string region, string name, string text)
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Changes.CreateAsync(address, port, region, false, [name], Cancel));

        Assert.Contains(text, refusal.Message, StringComparison.Ordinal);
        Assert.False(_machine.Files.Exist);
    }

    [Fact]
    public async Task Create_refuses_a_second_endpoint()
    {
        _machine.AddEndpoint();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Changes.CreateAsync(null, 443, "xx-west-1", false, [], Cancel));

        Assert.Contains("already has an endpoint", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Certify_warns_only_when_the_CA_changes(bool replacesAuthority)
    {
        _machine.AddEndpoint();
        var before = _machine.Files.ReadAuthority();

        await Changes.CertifyAsync(["*.example.org", "b.example"], replacesAuthority, Cancel);
        await Changes.CertifyAsync([], false, Cancel);

        var after = _machine.Files.ReadAuthority();
        Assert.Equal(replacesAuthority, before != after);
        Assert.Equal(replacesAuthority, _machine.Printed.Contains("has changed", StringComparison.Ordinal));
        Assert.Contains(EndpointAuthority.FingerprintOf(after), _machine.Printed, StringComparison.Ordinal);
        Assert.Equal(("*.example.org,b.example", 2), (_machine.Files.Read()!.Names, _machine.Reloads));
    }

    [Fact]
    public async Task Installed_certificate_keeps_the_old_CA_trusted_and_blocks_routine_renewals()
    {
        var address = _machine.AddEndpoint();
        var builtIn = _machine.Files.ReadAuthority().Trim();
        Changes.RequireBuiltIn();
        using var authority = new TestAuthority("customer");
        using var certificate = authority.IssueServer(address);
        using var key = certificate.GetECDsaPrivateKey()!;
        await File.WriteAllTextAsync(_machine["crt"], certificate.ExportCertificatePem(), Cancel);
        await File.WriteAllTextAsync(_machine["key"], key.ExportPkcs8PrivateKeyPem(), Cancel);
        await File.WriteAllTextAsync(_machine["ca"], authority.Pem, Cancel);

        Changes.Install(_machine["crt"], _machine["key"], _machine["ca"]);

        Assert.Throws<RefusalException>(Changes.RequireBuiltIn);
        Assert.Contains(builtIn, _machine.Files.ReadAuthority(), StringComparison.Ordinal);
        Assert.DoesNotContain("PRIVATE KEY", _machine.Files.ReadAuthority(), StringComparison.Ordinal);
        Assert.True(new EndpointAuthority(_machine.Files).HasInstalled($"{address}"));
        Assert.False(new EndpointAuthority(_machine.Files).HasInstalled("127.0.0.1"));
    }

    [Fact]
    public async Task Create_stores_each_value_and_starts_the_servers()
    {
        _machine.Servers = [new(ChildReport.EndpointName, ChildState.Running, 2, 1, "")];

        await Changes.CreateAsync("127.0.0.7", 65535, "xx-west-1", true, ["a.example", "b.example"], Cancel);

        var expected = new EndpointRecord(EndpointRecord.CurrentFormat, "127.0.0.7", 65535, "xx-west-1", true) { Names = "a.example,b.example" };
        Assert.Equal(expected, _machine.Files.Read());
        Assert.Contains("reach it at http://127.0.0.7:65535, region xx-west-1", _machine.Printed, StringComparison.Ordinal);
        Assert.NotEqual(0, _machine.Reloads);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Certify_names_the_step_for_other_machines_only_for_a_new_CA_of_a_shared_KMS(bool isShared, bool replacesAuthority)
    {
        _machine.AddEndpoint();
        _machine.AddKms();
        var kms = new KmsFiles(_machine.Layout);
        kms.Write(kms.Read()! with { IsShared = isShared });

        await Changes.CertifyAsync([], replacesAuthority, Cancel);

        Assert.Equal(isShared && replacesAuthority, _machine.Printed.Contains("strongroom endpoint certificate renew", StringComparison.Ordinal));
        Assert.Contains($"Clients verify it with {_machine.Files.Authority}.", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Certify_creates_no_CA_without_an_endpoint()
    {
        await Assert.ThrowsAsync<RefusalException>(() => Changes.CertifyAsync([], true, Cancel));

        Assert.Null(new EndpointAuthority(_machine.Files).Pem);
    }

    [Fact]
    public async Task Certify_puts_back_a_lost_CA_file_and_names_all_hosts()
    {
        var address = _machine.AddEndpoint(names: "a.example");
        var before = _machine.Files.ReadAuthority();
        File.Delete(_machine.Files.Authority);

        await Changes.CertifyAsync([], false, Cancel);

        Assert.Equal(before, _machine.Files.ReadAuthority());
        Assert.Contains($"certificate for {address}, a.example\n", _machine.Printed, StringComparison.Ordinal);
    }
}
