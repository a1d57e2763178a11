using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.UserSeparation;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd.Configuration;

public sealed class MemberProgramTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public MemberProgramTests() => _machine.AddMember();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Member_advertises_its_addresses_has_its_quota_and_is_killed_when_it_must_stop()
    {
        var files = _machine.List.Files;

        var program = MemberProgram.Of(files, _machine.List.Member, isNew: false);

        string[] expected =
        [
            "--advertise-client-urls=https://127.0.0.1:2379",
            "--initial-advertise-peer-urls=https://127.0.0.1:2380",
            "--pre-vote",
            "--logger=zap",
            "--log-outputs=stderr",
            "--log-level=warn",
            "--quota-backend-bytes=8589934592",
            $"--cert-file={files.Certificate}",
            $"--key-file={files.Key}",
        ];
        Assert.Empty(expected.Except(program.Arguments));
        Assert.Equal((true, true, files.Log), (program.StopsByKill, program.StaysEndedAfterSuccess, program.LogFile));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("unlisted", 0)]
    [InlineData("copying", 0)]
    [InlineData("suspended", 0)]
    public void Supervisor_runs_the_member_only_when_nothing_holds_it(string state, int expected)
    {
        _machine.AddMemberData();
        _machine.ChangeMember(member => member with { Peers = state == "unlisted" ? null : member.Peers, Transfer = state == "copying" ? "store move" : null });
        if (state == "suspended")
        {
            _machine.List.Data.Suspend();
        }

        Assert.Equal(expected, MemberProgram.ListWanted(_machine.Layout, DeploymentFile.Read(_machine.Layout)).Count());
    }

    [Fact]
    public async Task Supervisor_starts_no_voter_without_data_and_copies_the_database_first()
    {
        var list = _machine.List;
        var program = MemberProgram.ListWanted(_machine.Layout, DeploymentFile.Read(_machine.Layout)).Single();
        Assert.Contains("--initial-cluster-state=existing", program.Arguments);
        Assert.Contains("has lost its data", program.FindObstacle());
        Assert.Null(MemberProgram.Of(list.Files, list.Member, isNew: true).FindObstacle());

        _machine.AddMemberData();
        await program.Prepare(TestContext.Current.CancellationToken);

        Assert.Null(program.FindObstacle());
        Assert.True(list.Data.HasCopyAtStart);
        Assert.Equal(program.Identity, Assert.Single(MemberProgram.ListWithData(_machine.Layout)).Identity);
    }

    [Fact]
    public void Member_demands_certificates_on_both_ports_and_follows_its_settings()
    {
        var files = _machine.List.Files;
        var member = new ManagedMember("b", "fd00::2", "store") { Peers = "peers", ElectionTimeoutMs = 2000 };

        var arguments = MemberProgram.Of(files, member, isNew: true).Arguments;

        string[] expected =
        [
            "--name=b",
            "--listen-client-urls=https://[fd00::2]:2379",
            "--listen-peer-urls=https://[fd00::2]:2380",
            "--initial-cluster=peers",
            "--initial-cluster-token=store",
            "--initial-cluster-state=new",
            "--heartbeat-interval=200",
            "--election-timeout=2000",
            "--client-cert-auth",
            "--peer-client-cert-auth",
            $"--trusted-ca-file={files.Trusted}",
            $"--peer-trusted-ca-file={files.Trusted}",
            $"--peer-cert-file={files.Certificate}",
            $"--peer-key-file={files.Key}",
        ];
        Assert.Empty(expected.Except(arguments));
        Assert.Equal(files.DataFolderOf("store"), LaunchedEtcd.FindDataFolder([.. arguments]));
    }

    [Fact]
    public void Reader_trusts_only_this_machine_and_has_its_own_log()
    {
        var files = _machine.List.Files;

        var reader = MemberProgram.ForSnapshotReader(files, "/data", new(IPAddress.Loopback, 1), new(IPAddress.Loopback, 2));

        Assert.Contains($"--trusted-ca-file={files.Certificate}", reader.Arguments);
        Assert.Contains("--listen-client-urls=https://127.0.0.1:1", reader.Arguments);
        Assert.Contains("--listen-peer-urls=https://127.0.0.1:2", reader.Arguments);
        Assert.Contains("--advertise-client-urls=https://127.0.0.1:1", reader.Arguments);
        Assert.Equal("--data-dir /data", string.Join(' ', reader.Arguments.Take(2)));
        Assert.NotEqual(files.Log, reader.LogFile);
    }
}
