using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Audit;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Trail;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines;
using Strongroom.Pkcs11;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

public sealed class TrailAnchoringTests : IAsyncDisposable
{
    private readonly ScriptedHsms _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Fact]
    public async Task Mark_is_signed_by_the_first_HSM_that_can_and_its_certificate_joins_the_trail()
    {
        ScriptedHsmSocket[] hsms = [_machine.Add(), _machine.Add()];
        Array.ForEach(hsms, hsm => File.WriteAllText(Path.Combine(_machine.Layout.Hsm(hsm.Deployed.Id), "owner-hardware.crt"), hsm.Name));
        var folder = Directory.CreateDirectory(new TrailFolders(_machine.Layout).LocalLog).FullName;
        var mark = new TrailMark("trail-a", "machine", "server", "2030-01-01.0001", 1, 2, "", "");
        var previous = Enumerable.Repeat((byte)7, 32).ToArray();
        var head = new AuditHead("cluster", "trail-a", 0, 9, default, DateTimeOffset.UnixEpoch, new byte[1]);
        var answers = new ControlAnswers();
        new TrailDelivery(_machine.Layout, NullLogger.Instance, TimeProvider.System).AddTo(answers);
        var control = new ControlPlaneClient(_machine.Layout, answers);
        hsms[0].On<AnchorTrailRequest, AnchorTrailReply>(_ => new("it is sealed", default, ""));
        Assert.Null(await control.AskAsync(ControlRequests.SignMark, mark, Cancel));
        var asked = "";
        hsms[1]
            .On<AnchorTrailRequest, AnchorTrailReply>(request =>
            {
                asked = $"{request.Log} {request.Machine} {AuditDigest.From(request.Mark.Span)}";
                return new("", previous, head.ToJson());
            });

        var signature = await control.AskAsync(ControlRequests.SignMark, mark, Cancel);

        Assert.Equal(new MarkSignature(AuditDigest.From(previous), hsms[1].Name, head).Text, signature);
        Assert.Equal($"trail-a machine {mark.Hash()}", asked);
        Assert.Equal(hsms[1].Name, await File.ReadAllTextAsync(Path.Combine(folder, $"{hsms[1].Name}.crt"), Cancel));
    }

    [Fact]
    public async Task Cause_names_each_HSM_that_has_joined()
    {
        var anchoring = new TrailAnchoring(_machine.Layout);
        Assert.Null(await anchoring.ListAnchorsAsync(Cancel));
        Assert.Equal("this machine has no HSM", anchoring.Cause);
        _machine.Folder.AddHsm();
        ScriptedHsmSocket[] hsms = [_machine.Add(), _machine.Add(), _machine.Add()];
        hsms[1].Stop();
        hsms[2].On<ListTrailsRequest, ListTrailsReply>(_ => new("it is sealed", []));

        Assert.Null(await anchoring.ListAnchorsAsync(Cancel));

        Assert.Equal($"{hsms[0].Name}: unknown function; {hsms[1].Name} does not answer; {hsms[2].Name}: it is sealed", anchoring.Cause);

        hsms[2].On<ListTrailsRequest, ListTrailsReply>(_ => throw new HsmRefusedException("", Ckr.DeviceError, "the store fails"));
        Assert.Null(await anchoring.ListAnchorsAsync(Cancel));
        Assert.EndsWith($"{hsms[2].Name}: the store fails", anchoring.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Departures_come_from_an_HSM_that_knows_some()
    {
        _machine.Add().On<ListDeparturesRequest, ListDeparturesReply>(_ => new([]));
        var anchoring = new TrailAnchoring(_machine.Layout);
        Assert.Empty(await anchoring.ListDeparturesAsync(Cancel));

        _machine.Add().On<ListDeparturesRequest, ListDeparturesReply>(_ => new([new("hsm-b", 5)]));

        Assert.Equal(new WireFormerHsm("hsm-b", 5), Assert.Single(await anchoring.ListDeparturesAsync(Cancel)));
    }

    [Fact]
    public void Other_machines_are_silent_until_one_of_them_has_signed()
    {
        var own = _machine.Add().Name;
        var anchoring = new TrailAnchoring(_machine.Layout);
        Assert.False(anchoring.HasOtherMachines);
        _machine.AddRemote();
        var anchor = new WireTrailAnchor("trail-a", "a", own, true, 1, 1, default);

        Assert.True(anchoring.HasOtherMachines);
        Assert.Equal(ScriptedHsms.Remote, Assert.Single(anchoring.FindHsmsWithoutAnchor([anchor])));
        Assert.Empty(anchoring.FindHsmsWithoutAnchor([anchor, anchor with { Hsm = ScriptedHsms.Remote }]));
        Assert.Empty(anchoring.FindHsmsWithoutAnchor(null));
    }

    [Fact]
    public void Trail_is_anchored_in_the_cluster_of_the_KMS_or_else_in_the_first()
    {
        DeployedCluster[] clusters = [new("cluster-aaaaaaaaaaa", "FIPS", default), new("cluster-bbbbbbbbbbb", "FIPS", default)];
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = clusters });
        var anchoring = new TrailAnchoring(_machine.Layout);
        Assert.Equal(clusters[0].Cluster, anchoring.Cluster?.Cluster);
        var files = new KmsFiles(_machine.Layout);
        Directory.CreateDirectory(files.Folder);

        files.Write(new(KmsRecord.CurrentFormat, clusters[1].Cluster, "kms-a"));

        Assert.Equal(clusters[1].Cluster, anchoring.Cluster?.Cluster);
    }

    [Fact]
    public async Task HSMs_elsewhere_are_down_when_they_do_not_serve_or_the_servers_of_their_machine_are_gone()
    {
        await using var site = new ScriptedServingHsm();
        await using var refusing = new ScriptedServingHsm();
        site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply(site.Cluster.Cluster, "hsm-b", 0, "FIPS", false, "file", "1.0.0"));
        var address = $"{site.EndPoint.Address}";
        HsmPlace[] places = [new("hsm-b", address, site.EndPoint.Port, "b"), new("hsm-c", $"{refusing.EndPoint.Address}", refusing.EndPoint.Port, "c")];
        HsmPlace.Keep(site.Layout.Hsm(site.Hsm.Deployed.Id), places);
        var anchoring = new TrailAnchoring(site.Layout);
        await Waiting.UntilAsync(async () => string.Join(' ', await anchoring.FindDownAsync(Waiting.Limit, Cancel)) == "hsm-c");

        // A socket that is bound but does not listen refuses connections.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(site.EndPoint.Address, MachinePort.Port));
        site.Folder.AddMember(address);
        var own = new Machine("a", "a", address, "<a>", "store") { Hsms = [site.Hsm.Name] };
        site.Folder.List.Notes.WriteMachines([own, own with { Name = "b", Certificate = "<b>", Hsms = ["hsm-b", "hsm-c"] }]);
        await Waiting.UntilAsync(async () => string.Join(' ', await anchoring.FindDownAsync(Waiting.Limit, Cancel)) == "hsm-c hsm-b");

        site.Folder.List.Notes.WriteMachines([own]);
        site.Hsm.Stop();
        Assert.Equal("hsm-b hsm-c", string.Join(' ', await anchoring.FindDownAsync(Waiting.Limit, Cancel)));
    }

    [Fact]
    public async Task Machine_that_answers_is_down_only_when_its_servers_fail_with_a_fault()
    {
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        var (key, certificate) = MemberFiles.GenerateIdentity("b", address);
        await using var port = new ScriptedPort(address, MachinePort.Port, certificate, key);
        _machine.Folder.AddMember();
        var other = new Machine("b", "b", $"{address}", certificate, "store") { Hsms = ["hsm-b"] };
        _machine.Folder.List.Notes.WriteMachines([other with { Name = "a", Hsms = ["hsm-a"] }, other]);
        var anchoring = new TrailAnchoring(_machine.Layout);
        var failing = ScriptedCluster.Serving with { Apis = MachineState.Failing, Faults = ["the disk is full"] };

        Answer(failing);
        await Waiting.UntilAsync(async () => await anchoring.FindDownAsync(Waiting.Limit, Cancel) is ["hsm-b"]);
        Answer(failing with { Faults = [] });
        Assert.Empty(await anchoring.FindDownAsync(Waiting.Limit, Cancel));
        Answer(failing with { Apis = MachineState.Ok });
        Assert.Empty(await anchoring.FindDownAsync(Waiting.Limit, Cancel));
        Assert.Empty(await anchoring.FindDownAsync(TimeSpan.Zero, Cancel));

        void Answer(MachineState state) => port.Answer = (200, JsonSerializer.Serialize(state, MachineJson.Default.MachineState));
    }
}
