using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text.Json;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;
using Strongroom.Kms.Records;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines;
using Strongroom.Pkcs11;
using Strongroom.Store.Anchors;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.SupervisedHsms;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

/// <summary>Whole acceptances with scripted HSMs.</summary>
public sealed class StoreAcceptanceRunTests : IAsyncDisposable
{
    private readonly SupervisedHsms _site = new();
    private readonly List<string> _calls = [];
    private Action? _whileAsking;

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task HSM_that_has_seen_most_decides_first_and_the_others_get_time_to_follow()
    {
        var stubborn = AddUnaccepted(1, 9);
        var follower = AddUnaccepted(2, 1);
        var newest = AddUnaccepted(2, 3);
        var serving = _site.Add();
        _site.Time.DuringPause = () => Serve(follower);

        await RunAsync();

        string[] lines =
        [
            $"{serving.Name}: there is nothing to accept.",
            $"{newest.Name}: rolled back",
            $"accepted as it was at epoch 4, sequence 5; epoch 6 has begun, and {newest.Name} serves",
            $"{follower.Name}: follows this decision.",
            $"{stubborn.Name}: rolled back",
            $"accepted as it was at epoch 4, sequence 5; epoch 6 has begun, and {stubborn.Name} serves",
        ];
        Assert.Equal(string.Join('\n', lines), _site.Printed);
        Assert.Equal(["ask", "accept anna signed", "ask", "accept anna signed"], _calls);
        Assert.Equal((4, 1), (_site.Time.Pauses, _site.Reloads));
    }

    [Fact]
    public async Task Acceptance_waits_for_a_starting_HSM_before_and_after_the_decision()
    {
        var hsm = AddUnaccepted();
        hsm.Enter(HsmState.Sealed);
        hsm.On<AcceptStoreRequest, AcceptStoreReply>(_ =>
        {
            hsm.Report = hsm.Report with { State = (ulong)HsmState.Active, Cause = "catching up" };
            _site.Time.DuringPause = () => Serve(hsm);
            return new(4, 5, 6);
        });
        _site.Time.DuringPause = () => hsm.Enter(HsmState.Unaccepted);

        await RunAsync();

        Assert.Equal(("ask", 2), (Assert.Single(_calls), _site.Time.Pauses));
    }

    [Fact]
    public async Task HSM_that_fails_at_the_new_epoch_is_awaited()
    {
        AddUnaccepted();
        var failed = _site.Add(HsmState.Failed);
        _site.Time.DuringPause = () => Serve(failed);

        await RunAsync();

        Assert.Equal(1, _site.Time.Pauses);
        Assert.False(_site.Says(failed.Name));
    }

    [Theory]
    [InlineData("", "failed")]
    [InlineData("disk full", "failed: disk full")]
    public async Task Failed_HSM_is_reported_at_once_when_nothing_was_decided(string cause, string state)
    {
        var failed = _site.Add(HsmState.Failed);
        failed.Report = failed.Report with { Cause = cause };
        AddEndpointAndKms();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync());

        Assert.Equal(($"{failed.Name} does not serve.", OwnCommand.In(_site.Layout, "logs", "--hsm", failed.Name)), (refusal.Message, refusal.Remedy));
        Assert.Equal(($"{failed.Name} is {state}", 0), (_site.Printed, _site.Time.Pauses));
    }

    [Theory]
    [InlineData(true, true, true, "ask, waive anna signed")]
    [InlineData(true, false, true, "refused")]
    [InlineData(true, false, false, "")]
    [InlineData(false, false, true, "")]
    public async Task Waiver_needs_something_to_accept_while_the_provider_is_required(bool waives, bool isUnaccepted, bool isRequired, string outcome)
    {
        var hsm = isUnaccepted ? AddUnaccepted() : _site.Add();
        hsm.Report = hsm.Report with { Module = new() { Fips = new(true, true, isRequired) } };
        var acceptance = new StoreAcceptance(_site.Layout, _site.Cluster, AskAdmins, _site.Folder, _site.Time) { WaivesFipsProvider = waives };

        var failure = await Record.ExceptionAsync(() => acceptance.RunAsync(BackupSite.Cancel));

        Assert.Equal(outcome, failure is RefusalException ? "refused" : failure?.Message ?? string.Join(", ", _calls));
        Assert.Equal(failure is null, acceptance.IsClusterAccepted);
    }

    [Theory]
    [InlineData(true, true, ClusterName, true, true)]
    [InlineData(false, true, ClusterName, true, false)]
    [InlineData(true, false, ClusterName, true, false)]
    [InlineData(true, true, BackupSite.OtherCluster, false, false)]
    public async Task KMS_is_told_before_the_HSM_serves(bool isFork, bool isShared, string ofKms, bool wentBack, bool isUndecided)
    {
        var hsm = AddUnaccepted(isFork: isFork);
        var records = new OlderRecords(AddKms(_site.Layout, ofKms, isShared).Folder);
        hsm.On<AcceptStoreRequest, AcceptStoreReply>(_ =>
        {
            _calls.Add($"{records.WentBack} {records.IsUndecided}");
            Serve(hsm);
            return new(4, 5, 6);
        });

        await RunAsync();

        Assert.Equal(["ask", $"{wentBack} {isUndecided}"], _calls);
        Assert.Equal((wentBack, isUndecided), (records.WentBack, records.IsUndecided));
    }

    [Theory]
    [InlineData("refuses", false, typeof(HsmRefusedException), false)]
    [InlineData("refuses", true, typeof(HsmRefusedException), true)]
    [InlineData("has ended", false, typeof(HsmUnreachableException), false)]
    [InlineData("hangs up", false, typeof(HsmUnreachableException), true)]
    [InlineData("serves", false, null, true)]
    [InlineData("is initialized", false, null, true)]
    public async Task Notes_for_the_KMS_are_undone_only_when_nothing_was_accepted(string answer, bool wasTold, Type? error, bool areKept)
    {
        var hsm = AddUnaccepted(isFork: true);
        var records = new OlderRecords(AddKms(_site.Layout, isShared: true).Folder);
        if (wasTold)
        {
            records.NoteGoingBack();
            records.RequireDecision();
        }

        hsm.Refuse(Function.AcceptStore, Ckr.FunctionFailed, "refused");
        _whileAsking = answer switch
        {
            "has ended" => hsm.Stop,
            "hangs up" => () => hsm.On<AcceptStoreRequest, AcceptStoreReply>(_ => throw new IOException()),
            "serves" => () => Serve(hsm),
            "is initialized" => () => hsm.Enter(HsmState.Initialized),
            _ => null,
        };

        var failure = await Record.ExceptionAsync(() => RunAsync());

        Assert.Equal(error, failure?.GetType());
        Assert.Equal((areKept, areKept), (records.WentBack, records.IsUndecided));
        Assert.Equal(error is null, _site.Says("was accepted meanwhile"));
    }

    [Theory]
    [InlineData(true, "ask, accept anna signed, ask, approve anna, ask, approve anna")]
    [InlineData(false, "ask, approve anna signed, ask, approve anna")]
    public async Task Signatures_go_only_with_the_first_statement(bool isUnaccepted, string calls)
    {
        var hsm = isUnaccepted ? AddUnaccepted() : _site.Add();
        AddEndpointAndKms();
        hsm.On<ApproveRepairRequest, ApproveRepairReply>(request =>
        {
            Note("approve", request.Words);
            return new(new byte[] { 7 });
        });
        var approved = 0UL;
        _site.AnswerKms = request =>
        {
            approved += request.AcceptOlder is [7] ? 1UL : 0UL;
            var older = new Acceptance(new(1, 9), default, new(1, approved), default);
            return Healthy with { Older = approved < 2 ? older.Encode() : null, IsChecking = approved < 2 };
        };

        await RunAsync();

        Assert.Equal(calls, string.Join(", ", _calls));
        Assert.True(_site.Says("the KMS serves: ready"));
        Assert.Equal(isUnaccepted, _site.Says("are enrolled again"));
    }

    [Fact]
    public async Task Withdrawn_KMS_server_that_the_store_enrols_again_is_named_until_it_is_withdrawn()
    {
        var hsm = AddUnaccepted();
        Serve(hsm);
        await SeeAsync("kms-kept", "kms-stolen");
        await SeeAsync("kms-kept");

        // An HSM that does not serve lists no servers. That is not a withdrawal.
        hsm.Enter(HsmState.Unaccepted);
        await SeeAsync();
        Enrol("kms-kept", "kms-stolen", "kms-unseen");
        await RunAsync();

        var command = OwnCommand.In(_site.Layout, "kms server delete", "--cluster", ClusterName, "kms-stolen");
        Assert.True(_site.Says(command));
        Assert.False(_site.Says("kms-kept") || _site.Says("kms-unseen"));

        await SeeAsync("kms-kept", "kms-stolen");
        await RunAsync();
        Enrol("kms-kept");
        await RunAsync();
        Assert.Equal(2, _site.Folder.Reports.Count(report => report.Text == command));

        void Enrol(params string[] servers)
        {
            var lags = servers.ToDictionary(server => server, _ => 0UL);
            hsm.Report = hsm.Report with
            {
                Module = new() { Users = 1, KmsLagSeconds = lags },
            };
        }

        async Task SeeAsync(params string[] servers)
        {
            Enrol(servers);
            var status = await new StatusReader(_site.Layout, _site.Time).ReadHsmsAsync(BackupSite.Cancel);
            ReturnedKmsServers.RememberEnrolled(_site.Layout, status.Hsms);
        }
    }

    [Theory]
    [InlineData(ClusterName, true)]
    [InlineData(BackupSite.OtherCluster, false)]
    public async Task Own_KMS_is_awaited_even_when_another_HSM_does_not_serve(string ofKms, bool isAwaited)
    {
        _site.Add();
        _site.Add(HsmState.Failed);
        AddEndpointAndKms(ofKms);

        await Assert.ThrowsAsync<RefusalException>(() => RunAsync());

        Assert.Equal(isAwaited, _site.Says("the KMS serves"));
    }

    [Fact]
    public async Task KMS_is_not_awaited_while_the_cluster_refuses_this_machine_without_a_client_certificate()
    {
        var address = TestHsm.RandomLoopback();
        using var customer = new TestAuthority("customer");
        using var certificate = customer.IssueServer(address);
        using var stop = new CancellationTokenSource();
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(address, HsmAddress.Port));
        listener.Listen();
        var context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        var serving = AcceptLoop.ServeAsync(listener.AcceptAsync, DemandCertificateAsync, 16, _ => { }, stop.Token);
        var hsm = _site.Add();
        DeploymentFile.Change(_site.Layout, record => record with { Hsms = [hsm.Deployed with { Address = $"{address}" }] });
        hsm.Report = hsm.Report with { TrustAnchors = new() { ["1"] = DateTimeOffset.MaxValue } };
        hsm.On<GetCertificatesRequest, GetCertificatesReply>(_ => new("", "", "", "", certificate.ExportCertificatePem(), customer.Pem));
        AddEndpointAndKms();

        var failure = await Record.ExceptionAsync(() => RunAsync());
        await stop.CancelAsync();
        await serving;

        var refusal = Assert.IsType<RefusalException>(failure);
        Assert.Equal(Problem.ClientCertificateNeeded, refusal.Problem);
        Assert.Contains($"{ClusterName} requires a client certificate", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith(OwnCommand.In(_site.Layout, "store accept", "--cluster", ClusterName), refusal.Remedy, StringComparison.Ordinal);
        Assert.False(_site.Says("the KMS serves"));

        async Task DemandCertificateAsync(Socket connection, CancellationToken cancel)
        {
            await using var secure = new SslStream(new NetworkStream(connection));
            var options = new SslServerAuthenticationOptions
            {
                ServerCertificateContext = context,
                ApplicationProtocols = [new(ProtocolLimits.Alpn)],
                ClientCertificateRequired = true,
            };
            await secure.AuthenticateAsServerAsync(options, cancel);
        }
    }

    [Theory]
    [InlineData(true, true, "install-kms", false)]
    [InlineData(false, false, "create-hsm", false)]
    [InlineData(false, true, ClusterRestore.AcceptanceStepId, false)]
    [InlineData(false, true, "install-kms", true)]
    public async Task Acceptance_ends_a_restore_without_open_parts_and_any_restore_in_a_recovery(bool isPaused, bool isLoaded, string step, bool isRecovering)
    {
        AddUnaccepted();
        var entry = new JournalEntry("restore", ClusterName, [], "step")
        {
            StepId = step,
            IsPaused = isPaused,
            Backup = isLoaded ? new("", false, false) : null,
        };
        new Journal(_site.Layout).Change("restore", ClusterName, _ => entry);

        await RunAsync(_site.Cluster with { Member = isRecovering ? new("a", "127.0.0.1", "store") { IsRecovering = true } : null });

        Assert.False(ClusterRestore.HasBegun(_site.Layout));
    }

    [Theory]
    [InlineData("", "kms-b anna, kms-c anna", "")]
    [InlineData("refusal", "kms-b anna, kms-c anna", "kms-c")]
    [InlineData("password-approvals off", "", "kms-b kms-c")]
    [InlineData("own etcd", "", "kms-b kms-c")]
    [InlineData("accepted before", "", "kms-b kms-c")]
    [InlineData("restore is over", "", "")]
    [InlineData("kms-c enrolled later", "kms-b anna", "")]
    public async Task Restore_withdraws_the_lost_KMS_servers_or_names_them(string obstacle, string sent, string named)
    {
        var hsm = obstacle == "accepted before" ? _site.Add() : AddUnaccepted();
        AddEndpointAndKms();
        AddKms(_site.Layout, isShared: obstacle == "own etcd");
        hsm.Report = hsm.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new()
                {
                    ["kms-c"] = 0,
                    ["kms-a"] = 0,
                    ["kms-b"] = 0,
                },
                Approvals = new(2, 2, false, []) { RefusesPasswords = obstacle == "password-approvals off" },
            },
        };
        List<string> requests = [];
        hsm.On<ChangeKmsServerRequest, ChangeKmsServerReply>(request =>
        {
            var admin = request.Words[0];
            requests.Add($"{request.Name} {admin.User}{(admin.Signature.IsEmpty ? "" : " signed")}");
            var isRefused = obstacle == "refusal" && request.Name == "kms-c";
            return isRefused ? throw new HsmRefusedException("", Ckr.FunctionFailed, "refused") : new(2);
        });
        var loaded = new LoadedBackup("", WithoutKms: false, WithoutRegionStore: false);
        var entry = new JournalEntry("restore", ClusterName, [], "step") { IsPaused = true, Backup = loaded };
        new Journal(_site.Layout).Change("restore", ClusterName, _ => entry);
        var file = new LostKmsServersFile(_site.Layout, _site.Cluster.Id);
        if (obstacle == "kms-c enrolled later")
        {
            file.Write(["kms-a", "kms-b"]);
        }
        else if (obstacle != "restore is over")
        {
            file.Create();
        }

        await RunAsync();

        string[] servers = ["kms-a", "kms-b", "kms-c"];
        Assert.False(file.Exists);
        Assert.Equal(sent, string.Join(", ", requests));
        Assert.Equal(named, string.Join(' ', servers.Where(IsNamed)));

        bool IsNamed(string server) => _site.Says(OwnCommand.In(_site.Layout, "kms server delete", "--cluster", ClusterName, server));
    }

    [Fact]
    public async Task Repeated_acceptance_names_only_the_servers_of_the_backup_when_the_KMS_was_down()
    {
        var hsm = AddUnaccepted();
        AddEndpointAndKms();
        hsm.Report = hsm.Report with { Module = new() { KmsLagSeconds = new() { ["kms-lost"] = 0 } } };
        new LostKmsServersFile(_site.Layout, _site.Cluster.Id).Create();
        var running = _site.KmsReport;
        _site.KmsReport = running with { State = ChildState.Waiting };
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync());
        _site.KmsReport = running;
        hsm.Report = hsm.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new() { ["kms-lost"] = 0, ["kms-new"] = 0 },
            },
        };

        await RunAsync();

        Assert.True(_site.Says(OwnCommand.In(_site.Layout, "kms server delete", "--cluster", ClusterName, "kms-lost")));
        Assert.False(_site.Says("kms-new"));
    }

    [Theory]
    [InlineData("", true, false)]
    [InlineData("names are not recorded", false, false)]
    [InlineData("no password", false, true)]
    [InlineData("hangs up", false, true)]
    public async Task Lost_KMS_server_of_a_managed_etcd_is_withdrawn_or_named(string obstacle, bool isDone, bool warns)
    {
        var hsm = _site.Add();
        AddKms(_site.Layout, isShared: true);
        hsm.Report = hsm.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new() { ["kms-lost"] = 0 },
                Approvals = new(2, 2, false, []),
            },
        };
        hsm.On<ChangeKmsServerRequest, ChangeKmsServerReply>(_ => obstacle == "hangs up" ? throw new IOException() : new(2));
        _whileAsking = obstacle == "no password" ? () => throw new RefusalException("No password.") : null;
        var cluster = _site.Cluster with { Member = new("a", "127.0.0.1", "store") };
        var machines = new MachineList(_site.Layout, cluster);
        Directory.CreateDirectory(machines.Files.Folder);
        machines.Notes.WriteMachines([new("b", "b", "127.0.0.2", "", "store") { KmsServer = "kms-new" }]);
        string[] recorded = obstacle == "names are not recorded" ? [] : ["kms-lost"];
        new LostKmsServersFile(_site.Layout, cluster.Id).Write(recorded);

        var lost = new LostKmsServers(_site.Layout, cluster, _site.Folder, _site.Time);
        await lost.WithdrawAsync(AskAdmins, BackupSite.Cancel);

        var command = OwnCommand.In(_site.Layout, "kms server delete", "--cluster", ClusterName, "kms-lost");
        Assert.Equal(isDone, _site.Says("the lost KMS server kms-lost may no longer use keys"));
        Assert.Equal(!isDone, _site.Says($"Withdraw each one that is lost:\n{command}"));
        Assert.Equal(warns, _site.Says("The lost KMS server kms-lost was not withdrawn: "));
        Assert.True(_site.Says($"replace it:\n{OwnCommand.In(_site.Layout, "kms rotate")}"));
    }

    [Fact]
    public async Task KMS_server_of_a_present_machine_is_not_lost()
    {
        var hsm = _site.Add();
        AddKms(_site.Layout);
        hsm.Report = hsm.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new() { ["kms-lost"] = 0, ["kms-new"] = 0 },
            },
        };
        var cluster = _site.Cluster with { Member = new("a", "127.0.0.1", "store") };
        var machines = new MachineList(_site.Layout, cluster);
        Directory.CreateDirectory(machines.Files.Folder);
        machines.Notes.WriteMachines([new("b", "b", "127.0.0.2", "", "store") { KmsServer = "kms-new" }]);

        var lost = new LostKmsServers(_site.Layout, cluster, _site.Folder, _site.Time);
        await lost.WithdrawAsync(askAdmins: null, BackupSite.Cancel);

        Assert.True(_site.Says("kms-lost"));
        Assert.False(_site.Says("kms-new"));
    }

    [Fact]
    public async Task Acceptance_succeeds_only_when_the_restored_settings_are_in_use()
    {
        var hsm = _site.Add();
        await File.WriteAllTextAsync(_site.Layout.HsmSettings(hsm.Deployed.Id), """{"zeroizeAfterFailedUnseals":5}""", BackupSite.Cancel);
        new SharedSettings(_site.Layout).PrepareRestore(ClusterName, isTrial: false);
        hsm.Refuse(Function.WriteSharedRecord, Ckr.DeviceError, "disk full");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync());

        Assert.Matches("not all settings of its backup are in use.*disk full", refusal.Message);
        Assert.EndsWith(OwnCommand.In(_site.Layout, "store accept", "--cluster", ClusterName), refusal.Remedy, StringComparison.Ordinal);
        Assert.Equal(9, _site.Time.Pauses);

        await File.WriteAllTextAsync(_site.Layout.HsmSettings(hsm.Deployed.Id), "{}", BackupSite.Cancel);
        await RunAsync();

        Assert.False(MergeFiles.IsAnyRestored(_site.Layout, ClusterName));
    }

    [Fact]
    public async Task Each_serving_and_each_failed_HSM_is_named()
    {
        ScriptedHsmSocket[] serving = [_site.Add(), _site.Add()];
        ScriptedHsmSocket[] failed = [_site.Add(HsmState.Failed), _site.Add(HsmState.Failed)];

        await Assert.ThrowsAsync<RefusalException>(() => RunAsync());

        Assert.All(serving, hsm => Assert.Contains($"{hsm.Name}: there is nothing to accept.", _site.Printed, StringComparison.Ordinal));
        Assert.All(failed, hsm => Assert.Contains($"{hsm.Name} is failed", _site.Printed, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("side.backup", false, "Its keys stay in DIR/backups/side.backup there")]
    [InlineData(null, false, "It has no backup of them yet, so keep its disk")]
    [InlineData("side.backup", true, null)]
    public async Task Admins_are_warned_of_a_lost_side_except_in_a_recovery(string? file, bool recovers, string? note)
    {
        AddUnaccepted();
        var address = TestHsm.RandomLoopback();
        var (key, certificate) = MemberFiles.GenerateIdentity("b", address);
        await using var port = new ScriptedPort(address, MachinePort.Port, certificate, key);
        var state = ScriptedCluster.Serving with
        {
            Fork = new("head") { OwnBackup = file, HasFailed = file is null },
        };
        port.Answer = (200, JsonSerializer.Serialize(state, MachineJson.Default.MachineState));
        var cluster = WithMember(recovers);
        var machines = new MachineList(_site.Layout, cluster);
        Directory.CreateDirectory(machines.Files.Folder);
        machines.Notes.WriteMachines([new("b", "zone", $"{address}", certificate, "store")]);
        var printed = "";
        _whileAsking = () => printed = _site.Printed;

        await RunAsync(cluster);

        var warning = $"An acceptance gives up the commits that only the machine b has. {note}.\n";
        Assert.Equal(note is not null, printed.StartsWith(warning, StringComparison.Ordinal));
        Assert.Equal(note is not null, _site.Says("An acceptance gives up"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Lost_KMS_server_is_withdrawn_without_an_acceptance_only_by_named_admins(bool areNamed)
    {
        var hsm = _site.Add();
        AddLostServer(hsm);
        var acceptance = new StoreAcceptance(_site.Layout, _site.Cluster, AskAdmins, _site.Folder, _site.Time) { AreAdminsNamed = areNamed };

        await acceptance.RunAsync(BackupSite.Cancel);

        Assert.Equal(areNamed ? "ask, withdraw anna" : "", string.Join(", ", _calls));
    }

    [Fact]
    public async Task Recovery_withdraws_no_KMS_server()
    {
        AddLostServer(AddUnaccepted());

        await RunAsync(WithMember(isRecovering: true));

        Assert.Equal("ask, accept anna signed", string.Join(", ", _calls));
        Assert.True(new LostKmsServersFile(_site.Layout, _site.Cluster.Id).Exists);
    }

    [Fact]
    public async Task Recovery_from_a_fork_needs_no_decision_for_the_KMS()
    {
        AddUnaccepted(isFork: true);
        var records = new OlderRecords(AddKms(_site.Layout, isShared: true).Folder);

        await RunAsync(WithMember(isRecovering: true));

        Assert.Equal((true, false), (records.WentBack, records.IsUndecided));
    }

    [Fact]
    public async Task Running_restore_keeps_its_entry_in_the_journal()
    {
        AddUnaccepted();
        var entry = new JournalEntry("restore", ClusterName, [], "step");
        new Journal(_site.Layout).Change("restore", ClusterName, _ => entry);
        var acceptance = new StoreAcceptance(_site.Layout, _site.Cluster, AskAdmins, _site.Folder, _site.Time) { EndsRestore = false };

        await acceptance.RunAsync(BackupSite.Cancel);

        Assert.NotNull(new Journal(_site.Layout).Find("restore", ClusterName));
    }

    [Fact]
    public async Task Acceptance_ignores_the_HSMs_of_other_clusters()
    {
        AddUnaccepted();

        await RunAsync(_site.Cluster with { Cluster = BackupSite.OtherCluster });

        Assert.Empty(_calls);
        Assert.Equal("", _site.Printed);
    }

    private static void Serve(ScriptedHsmSocket hsm) => hsm.Report = hsm.Report with { State = (ulong)HsmState.Active, Cause = "" };

    private ScriptedHsmSocket AddUnaccepted(ulong epoch = 1, ulong sequence = 1, bool isFork = false)
    {
        var hsm = _site.Add(HsmState.Unaccepted);
        hsm.Report = hsm.Report with { Cause = "rolled back", Anchor = new(epoch, sequence) };
        hsm.On<AcceptStoreRequest, AcceptStoreReply>(request =>
        {
            Note("accept", request.Words);
            Serve(hsm);
            return new(4, 5, 6);
        });
        hsm.On<AcceptStoreAndWaiveRequest, AcceptStoreAndWaiveReply>(request =>
        {
            Note("waive", request.Words);
            Serve(hsm);
            return new(4, 5, 6);
        });
        if (isFork)
        {
            File.WriteAllText(Path.Combine(_site.Layout.Hsm(hsm.Deployed.Id), "missing-heads"), $"1/2/0/{new string('1', 64)} {ScriptedHsms.Remote}\n");
        }

        return hsm;
    }

    private DeployedCluster WithMember(bool isRecovering) => _site.Cluster with { Member = new("a", "127.0.0.1", "store") { IsRecovering = isRecovering } };

    private void AddLostServer(ScriptedHsmSocket hsm)
    {
        AddEndpointAndKms();
        hsm.Report = hsm.Report with { Module = new() { KmsLagSeconds = new() { ["kms-lost"] = 0 } } };
        new LostKmsServersFile(_site.Layout, _site.Cluster.Id).Write(["kms-lost"]);
        hsm.On<ChangeKmsServerRequest, ChangeKmsServerReply>(request =>
        {
            Note("withdraw", request.Words);
            return new(2);
        });
    }

    private void AddEndpointAndKms(string cluster = ClusterName)
    {
        new EndpointSetup(_site.Layout, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        AddKms(_site.Layout, cluster);
    }

    private void Note(string call, WireAdminWord[] admins) => _calls.Add($"{call} {admins[0].User}{(admins[0].Signature.IsEmpty ? "" : " signed")}");

    private WireAdminWord[] AskAdmins()
    {
        _calls.Add("ask");
        _whileAsking?.Invoke();
        return [new("anna", "password"u8.ToArray(), new byte[] { 1 })];
    }

    private Task RunAsync(DeployedCluster? cluster = null) =>
        new StoreAcceptance(_site.Layout, cluster ?? _site.Cluster, AskAdmins, _site.Folder, _site.Time).RunAsync(BackupSite.Cancel);
}
