using System.Net;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class NeededFilesTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public NeededFilesTests() => _layout = new(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(HsmRunState.Active)]
    [InlineData(HsmRunState.Sealed)]
    public void Lost_files_are_named_once_while_the_HSM_serves(HsmRunState state)
    {
        var hsm = Healthy.Hsm with
        {
            State = state,
            Report = new() { LostFiles = ["root.key", "root.key"] },
        };
        Directory.CreateDirectory(_layout.Hsm(hsm.Id));
        string[] lost = [Path.Combine(_layout.Hsm(hsm.Id), "root.key"), _layout.HsmSettings(hsm.Id)];
        string[] expected = state == HsmRunState.Active ? lost : [];

        Assert.Equal(expected, FindLost(new(_layout.Root, 1, [hsm])));
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Lost_identity_is_named_while_the_KMS_serves(bool isLost, bool isServing, bool isNamed)
    {
        var files = new KmsFiles(_layout);
        files.PrepareIdentity();
        if (isLost)
        {
            File.Delete(files.IdentityFile);
        }

        var status = new DeploymentStatus(_layout.Root, 1, []) { Kms = new(Healthy.Hsm.Cluster, isServing, "") };
        var findings = NeededFiles.Check(_layout, status).ToArray();

        Assert.Equal(isNamed, findings.Any(finding => finding.Text.Contains(files.IdentityFile, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damaged_key_is_named_while_the_endpoint_serves(bool isServing)
    {
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var key = new EndpointFiles(_layout).Key;
        File.WriteAllText(key, "damaged");

        var lost = FindLost(new(_layout.Root, 1, []) { Endpoint = new("", "", isServing, "") });

        Assert.Equal(isServing ? key : null, lost.SingleOrDefault());
    }

    [Fact]
    public void Certificate_needs_the_address_only_when_clients_see_both()
    {
        var moved = new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback) with { Address = "127.0.0.2" };
        var files = new EndpointFiles(_layout);
        var status = new DeploymentStatus(_layout.Root, 1, []) { Endpoint = new("", "", true, "") };

        files.Write(moved);
        Found.AssertAre(
            NeededFiles.Check(_layout, status),
            $"certificate-lacks-address [endpoint] {files.Certificate} lacks the address 127.0.0.2, so clients refuse {moved.Url}"
        );
        Assert.Empty(NeededFiles.Check(_layout, status with { Endpoint = new("", "", false, "") }));
        Assert.Empty(NeededFiles.Check(_layout, status with { Hsms = [Healthy.Hsm with { Cluster = "cluster-devonlyaaaaaaaaa" }] }));

        foreach (var record in new[] { moved with { Address = "0.0.0.0" }, moved with { Address = "::" }, moved with { AwaitsCertificate = true } })
        {
            files.Write(record);
            Assert.Empty(NeededFiles.Check(_layout, status));
        }

        files.Write(moved with { PlainHttp = true });
        File.Delete(files.Key);
        Assert.Empty(NeededFiles.Check(_layout, status));
    }

    [Theory]
    [InlineData("ab", true, null, true)]
    [InlineData("abc", true, null, false)]
    [InlineData("ab", false, null, false)]
    [InlineData("ab", true, "store move", false)]
    public void Log_is_needed_only_by_a_running_member_that_cannot_copy_it(string machines, bool hasPeers, string? transfer, bool isNamed)
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.List.SaveAndTrust([.. machines.Select(MachineFolder.Named)]);
        machine.ChangeMember(member => member with { Peers = hasPeers ? member.Peers : null, Transfer = transfer });

        var remedy = NeededFiles.Check(machine.Layout, new(machine.Layout.Root, 1, [Healthy.Hsm])).SingleOrDefault()?.Remedy;

        Assert.Equal(isNamed ? $"strongroom backup create --dir {machine.Layout.Root}" : null, remedy?.Split('\n')[^1]);
    }

    [Theory]
    [InlineData(false, HsmRunState.Active, true)]
    [InlineData(true, HsmRunState.Active, false)]
    [InlineData(false, HsmRunState.Down, false)]
    public void Lost_log_of_the_only_member_is_named_while_the_HSM_serves(bool hasLog, HsmRunState state, bool isNamed)
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        if (hasLog)
        {
            machine.AddMemberData();
        }

        var findings = NeededFiles.Check(machine.Layout, new(machine.Layout.Root, 1, [Healthy.Hsm with { State = state }]));

        Assert.Equal(isNamed, findings.Any(one => one.Kind == FindingKind.KeyFileMissing && one.Subject == machine.List.Files.DataFolderOf("store")));
    }

    [Fact]
    public void Damaged_records_are_named_while_the_endpoint_serves()
    {
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var folder = new EndpointFiles(_layout).Folder;
        File.WriteAllText(Path.Combine(folder, DeploymentRecords.FileName), new string('x', 200));

        Assert.Equal(folder, Assert.Single(FindLost(new(_layout.Root, 1, []) { Endpoint = new("", "", true, "") })));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Unusable_certificate_of_the_endpoint_causes_one_finding(bool isLost)
    {
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var certificate = new EndpointFiles(_layout).Certificate;
        File.WriteAllText(certificate, "damaged");
        if (isLost)
        {
            File.Delete(certificate);
        }

        var findings = NeededFiles.Check(_layout, new(_layout.Root, 1, []) { Endpoint = new("", "", true, "") });

        Assert.Equal(FindingKind.KeyFileMissing, Assert.Single(findings).Kind);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Machine_key_is_named_when_it_is_damaged_or_belongs_to_another_certificate(bool isDamaged)
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        var files = machine.List.Files;
        var (otherKey, _) = MemberFiles.GenerateIdentity("other", IPAddress.Loopback);
        File.WriteAllText(files.Key, isDamaged ? "damaged" : otherKey);

        var finding = Assert.Single(NeededFiles.Check(machine.Layout, new(machine.Layout.Root, 1, [])));

        Assert.Equal((FindingKind.MachineKeyDamaged, files.Key), (finding.Kind, finding.Subject));
    }

    private string[] FindLost(DeploymentStatus status) =>
        [.. new FindingList(NeededFiles.Check(_layout, status)).OfKinds(FindingKind.KeyFileMissing).Select(one => one.Subject)];
}
