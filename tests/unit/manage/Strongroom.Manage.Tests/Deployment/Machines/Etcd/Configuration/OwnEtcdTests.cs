using System.Net;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.UserSeparation;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd.Configuration;

public sealed class OwnEtcdTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly TestClock _clock = new(DateTimeOffset.UtcNow);
    private readonly EtcdMember[] _members = [new("etcd-a", ChooseAddress()), new("etcd-b", ChooseAddress())];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private OwnEtcdFiles Files => new(_machine.Layout, _machine.Cluster.Id);

    private OwnEtcd Own => new(_machine.Layout, _machine.Cluster.Id, _members, _clock);

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Member_serves_at_its_own_address_and_demands_certificates_from_clients_and_peers()
    {
        var (first, second, folder) = (_members[0].Address, _members[1].Address, Files.Folder);

        var program = Own.Programs().Last();

        string[] expected =
        [
            $"--name etcd-b --data-dir {folder}/etcd-b ",
            $" --listen-client-urls https://{second}:2379 --advertise-client-urls https://{second}:2379 ",
            $" --listen-peer-urls https://{second}:2380 --initial-advertise-peer-urls https://{second}:2380 ",
            $" --initial-cluster etcd-a=https://{first}:2380,etcd-b=https://{second}:2380 --initial-cluster-token {MachineFolder.ClusterName} ",
            $" --client-cert-auth --trusted-ca-file {folder}/ca.crt --cert-file {folder}/etcd-b.crt --key-file {folder}/etcd-b.key ",
            $" --peer-client-cert-auth --peer-trusted-ca-file {folder}/ca.crt --peer-cert-file {folder}/etcd-b.crt --peer-key-file {folder}/etcd-b.key ",
        ];
        Assert.All(expected, options => Assert.Contains(options, string.Join(' ', program.Arguments)));
        Assert.Equal(Own.LogFile(_members[1]), program.LogFile);
        Assert.True(program.StopsByKill);
    }

    [Fact]
    public void Member_is_found_by_its_data_when_the_deployment_no_longer_lists_it()
    {
        Assert.Empty(OwnEtcd.ProgramsIn(_machine.Layout));
        Directory.CreateDirectory(Files.DataOf("etcd-b"));

        Assert.Equal(Own.Programs().Last().Identity, Assert.Single(OwnEtcd.ProgramsIn(_machine.Layout)).Identity);
    }

    [Fact]
    public void Missing_program_is_refused() =>
        Assert.Equal(Problem.EtcdMissing, Assert.Throws<RefusalException>(() => OwnEtcd.RequireInstalled(_machine.Layout.Root)).Problem);

    [Fact]
    public void Certificates_fit_their_keys_and_addresses_for_ten_years()
    {
        CreateCertificates();

        using var member = X509Certificate2.CreateFromPemFile(Files.CertificateOf("etcd-a"), Files.KeyOf("etcd-a"));
        using var client = EtcdCertificates.LoadClient(Own.Access);

        Assert.Equal($"{_members[0].Address}:2379 {_members[1].Address}:2379", string.Join(' ', Own.Access.Endpoints));
        var addresses = member.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().EnumerateIPAddresses();
        Assert.Equal($"{_members[0].Address} 127.0.0.1", string.Join(' ', addresses));
        Assert.Equal(2, member.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages.Count);
        Assert.Equal(member.Issuer, client.Issuer);
        Assert.True(client.NotBefore.ToUniversalTime() < _clock.Now.UtcDateTime.AddMinutes(-4));
        Assert.InRange((client.NotAfter.ToUniversalTime() - _clock.Now.UtcDateTime).TotalDays, 3650, 3654);
    }

    [Fact]
    public async Task Etcd_is_ready_when_one_member_reports_a_majority()
    {
        CreateCertificates();
        var certificate = await File.ReadAllTextAsync(Files.CertificateOf("etcd-b"), Cancel);
        var key = await File.ReadAllTextAsync(Files.KeyOf("etcd-b"), Cancel);
        await using var member = new ScriptedPort(IPAddress.Parse(_members[1].Address), 2379, certificate, key) { Answer = (200, """{"health":"true"}""") };

        await Waiting.UntilAsync(() => Own.IsHealthyAsync(_members[1], Cancel));
        await Own.WaitForLeaderAsync(Cancel).WaitAsync(Waiting.Limit, Cancel);
        await Own.WaitForMemberAsync(_members[1], Cancel).WaitAsync(Waiting.Limit, Cancel);
        using var stop = new CancellationTokenSource();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Own.IsHealthyAsync(_members[1], stop.Token));

        Assert.False(await Own.IsHealthyAsync(_members[0], Cancel));
        member.Answer = (200, """{"health":"false"}""");
        Assert.False(await Own.IsHealthyAsync(_members[1], Cancel));

        // A damaged or missing key must not end the caller.
        await File.WriteAllTextAsync(Own.Access.Key, "", Cancel);
        Assert.False(await Own.IsHealthyAsync(_members[1], Cancel));
        File.Delete(Own.Access.Key);
        Assert.False(await Own.IsHealthyAsync(_members[1], Cancel));
    }

    [Fact]
    public async Task Renewal_restarts_each_member_with_the_new_CA_and_shows_the_log_when_none_returns()
    {
        CreateCertificates();
        var old = EtcdCertificates.ReadAuthority(Own.Access);
        await File.WriteAllTextAsync(Files.LogOf("etcd-a"), "the last line\n", Cancel);
        List<string> restarts = [];

        var renewal = Own.RenewAsync(RestartAsync, Cancel);
        await Task.WhenAny(renewal, _clock.NextWaitAsync());
        _clock.Advance(TimeSpan.FromSeconds(61));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => renewal.WaitAsync(Waiting.Limit, Cancel));

        Assert.Equal("etcd-a new, etcd-b new", string.Join(", ", restarts));
        Assert.Contains("the last line", refusal.Message);

        Task RestartAsync(string name, CancellationToken cancel)
        {
            restarts.Add($"{name} {(EtcdCertificates.ReadAuthority(Own.Access) == old ? "old" : "new")}");
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Restart_of_outdated_members_stops_with_the_log_of_one_that_does_not_return()
    {
        CreateCertificates();
        _machine.Save(_machine.Cluster with { Etcd = _members });
        await File.WriteAllTextAsync(Files.LogOf("etcd-b"), "the cause\n", Cancel);

        var waiting = new OutdatedProcesses(_machine.Layout, _clock).AwaitOwnEtcdAsync("etcd-b", Cancel);
        await Task.WhenAny(waiting, _clock.NextWaitAsync());
        _clock.Advance(TimeSpan.FromSeconds(61));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => waiting.WaitAsync(Waiting.Limit, Cancel));

        Assert.StartsWith("etcd-b was not ready", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith("the cause", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ca.crt")]
    [InlineData("hsms.crt")]
    [InlineData("hsms.key")]
    public void Access_from_a_file_of_answers_needs_all_three_files(string file)
    {
        CreateCertificates();
        var access = Own.Access;
        var given = EtcdAccess.Check(["https://a:1/", "b:2"], access.Ca, access.Certificate, access.Key);
        Assert.Equal("a:1 b:2", string.Join(' ', given.Endpoints));
        Assert.Equal(access, given with { Endpoints = access.Endpoints });

        File.Delete(Path.Combine(Files.Folder, file));

        Assert.Contains(file, Assert.Throws<RefusalException>(() => EtcdAccess.Check(["a:1"], access.Ca, access.Certificate, access.Key)).Message);
    }

    private static string ChooseAddress() => HsmAddress.Choose(new HashSet<string>(), 2379).ToString();

    private void CreateCertificates()
    {
        Files.CreateFolder();
        Files.CreateCertificates(_members, _clock.Now);
    }
}
