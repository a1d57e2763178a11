using System.Net;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Kms;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class ServersReaderTests : IDisposable
{
    private static readonly ChildReport OfEndpoint = new(ChildReport.EndpointName, ChildState.Running, 2, 1, "");
    private static readonly ChildReport OfKms = new(ChildReport.KmsName, ChildState.Running, 2, 1, "1 key");

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public ServersReaderTests() => _layout = new(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Each_server_has_the_state_of_its_own_report(bool endpointRuns, bool kmsRuns)
    {
        CreateEndpoint();
        CreateKms();

        var status = Read([OfEndpoint with { State = StateOf(endpointRuns) }, OfKms with { State = StateOf(kmsRuns), Code = "code" }]);

        Assert.Equal((endpointRuns, kmsRuns), (status.Endpoint!.IsServing, status.Kms!.IsServing));
        Assert.Equal((endpointRuns && kmsRuns, false), (status.ServersServe, status.AreServersSilent));
        Assert.Equal(new EndpointFiles(_layout).Read()!.Url, status.Endpoint.Url);
        Assert.Equal(new KmsStatus(Healthy.Hsm.Cluster, kmsRuns, "1 key") { Server = "a", Code = "code" }, status.Kms with { Obstacle = default });
        Assert.Empty(status.Servers);
    }

    [Theory]
    [InlineData(0, null, "it is not started", "it is not started")]
    [InlineData(1, null, "it has not answered", "it has not answered")]
    [InlineData(1, "it has crashed", "it has crashed", "it has crashed")]
    [InlineData(1, "", "", "it is just starting")]
    public void Silent_servers_show_the_cause_that_the_supervisor_knows(int supervisor, string? cause, string ofEndpoint, string ofKms)
    {
        CreateEndpoint();
        CreateKms();

        var status = ReadSilent(supervisor, cause);

        Assert.Equal((false, ofEndpoint), (status.Endpoint!.IsServing, status.Endpoint.Cause));
        Assert.Equal((false, ofKms), (status.Kms!.IsServing, status.Kms.Text));
        Assert.True(status.AreServersSilent);
        Assert.Empty(status.Servers);
    }

    [Theory]
    [InlineData(1, "it has crashed", "it has crashed")]
    [InlineData(1, "", null)]
    [InlineData(0, null, null)]
    public void Failed_process_is_listed_itself_without_an_endpoint_or_KMS(int supervisor, string? cause, string? shown)
    {
        var status = ReadSilent(supervisor, cause);

        Assert.Equal(shown, status.Servers.SingleOrDefault()?.Text);
        Assert.Equal(shown is null, status.ServersServe);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Other_server_is_listed_with_its_version_limits_and_findings(bool runs)
    {
        var finding = new Finding(FindingKind.DiskFull, "trail", "the disk is full");
        var kmip = new ChildReport(ChildReport.KmipName, StateOf(runs), 2, 1, "text")
        {
            Code = "code",
            SenderVersion = "1.2.3",
            Limits = [new("connections", 1, 2, 0, 0)],
            Findings = [ReportedFinding.Of(finding), new("of-a-later-release", "x", "y")],
        };

        var status = Read([kmip]);

        Assert.Equal(new ServerStatus(kmip.Name, runs, "text") { Code = "code" }, Assert.Single(status.Servers));
        Assert.Equal(runs, status.ServersServe);
        Assert.Equal("1.2.3", status.ServersVersion);
        Assert.Equal("connections", Assert.Single(status.ServerLimits).Name);
        Assert.Equal(new[] { finding, new Finding(FindingKind.CheckFailed, "x", "y") }, status.Reported);
    }

    [Theory]
    [InlineData("NotEnrolled", KmsObstacle.NotEnrolled)]
    [InlineData("OfALaterRelease", KmsObstacle.Other)]
    public void Obstacle_of_the_KMS_is_read_from_its_code(string code, KmsObstacle obstacle)
    {
        CreateKms();
        Assert.Equal(obstacle, Read([OfKms with { State = ChildState.Waiting, Obstacle = code }]).Kms!.Obstacle);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Endpoint_awaits_its_certificate_only_when_the_KMS_serves(bool kmsRuns)
    {
        CreateEndpoint();
        new EndpointSetup(_layout, TimeProvider.System).MarkAwaitsCertificate();

        var endpoint = Read([OfEndpoint, OfKms with { State = StateOf(kmsRuns) }]).Endpoint!;

        Assert.Equal((kmsRuns, !kmsRuns), (endpoint.IsAwaitingCertificate, endpoint.IsServing));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damaged_settings_are_named_and_threaten_the_next_start_of_a_running_server(bool runs)
    {
        CreateEndpoint();
        CreateKms();
        File.WriteAllText(new EndpointFiles(_layout).RecordFile, "{");
        File.WriteAllText(new KmsFiles(_layout).RecordFile, "{");

        var status = Read([OfEndpoint with { State = StateOf(runs) }, OfKms with { State = StateOf(runs) }]);

        Assert.Equal((false, false), (status.Endpoint!.IsServing, status.Kms!.IsServing));
        Assert.Contains(new KmsFiles(_layout).RecordFile, status.Kms.Text, StringComparison.Ordinal);
        Assert.Equal(runs ? FindingKind.KeyFileMissing.Code : null, status.Kms.Code);
        Assert.Equal(status.Kms.Code, status.Endpoint.Code);
        Assert.Contains("delete the file, and run", status.Endpoint.Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Deleted_endpoint_is_missing_only_on_a_machine_with_a_member(bool hasMember)
    {
        using var machine = new MachineFolder();
        var kms = Directory.CreateDirectory(new KmsFiles(machine.Layout).Folder).FullName;
        var endpoint = Directory.CreateDirectory(new EndpointFiles(machine.Layout).Folder).FullName;
        File.WriteAllText(Path.Combine(kms, "had-records.json"), "{}");
        File.WriteAllText(Path.Combine(endpoint, "endpoint.removed"), "{}");
        if (hasMember)
        {
            machine.AddMember();
        }

        var status = new ServersReader(machine.Layout).AddServerStates(new(machine.Layout.Root, 1, []), [OfKms]);

        Assert.Equal(hasMember, status.Endpoint is not null);
        Assert.Equal(FindingKind.KeyFileMissing.Code, status.Kms?.Code);
    }

    [Fact]
    public void Waiting_servers_show_their_own_causes_also_without_a_code()
    {
        const string Withdrawn = "this KMS server was withdrawn, or is not enrolled";
        CreateEndpoint();
        CreateKms();
        var endpoint = OfEndpoint with { State = ChildState.Waiting, Cause = "no port" };
        var kms = OfKms with { State = ChildState.Waiting, Cause = Withdrawn };

        var status = Read([endpoint, kms]);

        Assert.Equal("no port", status.Endpoint?.Cause);
        Assert.Equal((Withdrawn, KmsObstacle.Other), (status.Kms!.Text, status.Kms.Obstacle));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Missing_settings_are_a_fault_only_when_the_KMS_has_served(bool hasServed)
    {
        var files = new KmsFiles(_layout);
        Directory.CreateDirectory(files.Folder);
        if (hasServed)
        {
            File.WriteAllText(Path.Combine(files.Folder, "had-records.json"), "{}");
        }

        var status = Read([]);

        Assert.Equal(hasServed, status.Kms is { IsServing: false });
        Assert.Equal(hasServed, status.Endpoint is { IsServing: false });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Failed_process_is_not_listed_when_one_server_shows_its_cause(bool isEndpoint)
    {
        Action create = isEndpoint ? CreateEndpoint : CreateKms;
        create();

        Assert.Empty(ReadSilent(1, "it has crashed").Servers);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damaged_settings_have_a_code_only_for_the_server_that_runs(bool endpointRuns)
    {
        CreateEndpoint();
        CreateKms();
        File.WriteAllText(new EndpointFiles(_layout).RecordFile, "{");
        File.WriteAllText(new KmsFiles(_layout).RecordFile, "{");

        var status = Read([endpointRuns ? OfEndpoint : OfKms]);

        Assert.Equal((endpointRuns, !endpointRuns), (status.Endpoint!.Code is not null, status.Kms!.Code is not null));
    }

    private static ChildState StateOf(bool runs) => runs ? ChildState.Running : ChildState.Waiting;

    private void CreateEndpoint() => new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);

    private void CreateKms()
    {
        var files = new KmsFiles(_layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new(1, Healthy.Hsm.Cluster, "a"));
    }

    private DeploymentStatus Read(ChildReport[] answer) => new ServersReader(_layout).AddServerStates(new(_layout.Root, 1, []), answer);

    private DeploymentStatus ReadSilent(int supervisor, string? cause)
    {
        ChildReport[] children = [new(ServersProgram.Name, ChildState.Waiting, 0, 1, cause ?? "")];
        var processes = cause is null ? null : children.ToDictionary(child => child.Name);
        return new ServersReader(_layout).AddServerStates(new(_layout.Root, supervisor, []) { Processes = processes }, null);
    }
}
