using System.Net;
using System.Net.Security;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Backups.TestRestore;

public sealed class TrialHsmTests
{
    // No supervisor runs here, so only the new test can remove the folder.
    [Fact]
    public async Task Test_begins_with_an_empty_folder_after_a_killed_test()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var killed = new TrialHsmFolder(layout);
        Directory.CreateDirectory(killed.StateFolder);
        await using var hsm = new TrialHsm(layout, TimeProvider.System);

        await hsm.PrepareAsync();

        Assert.Empty(Directory.GetFileSystemEntries(hsm.Folder));
    }

    [Fact]
    public async Task Folder_of_a_running_test_is_protected_and_removed_afterwards()
    {
        using var folder = new TemporaryDirectory();
        var (layout, clock) = (new Layout(folder.Path), new TestClock());
        var files = new TrialHsmFolder(layout);
        await using (var hsm = new TrialHsm(layout, clock))
        {
            await hsm.PrepareAsync();
            Assert.Throws<RefusalException>(() => new TrialHsm(layout, clock));
            await TrialHsm.RemoveLeftoversAsync(layout, clock);
            Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(hsm.Folder));
        }

        Assert.False(files.Exists);
        files.Create();
        Assert.True(TrialHsm.IsLeftBehind(layout));
        await TrialHsm.RemoveLeftoversAsync(layout, clock);
        Assert.False(files.Exists);
    }

    [Fact]
    public async Task Clients_get_a_loopback_address_and_the_CA_of_the_restored_cluster()
    {
        using var folder = new TemporaryDirectory();
        using var customer = new TestAuthority("customer");
        using var cluster = new TestAuthority("cluster", issuer: customer);
        await using var hsm = new TrialHsm(new Layout(folder.Path), new TestClock());
        Directory.CreateDirectory(hsm.StateFolder);
        await using var scripted = new ScriptedHsmSocket(new(hsm.Id.Value, BackupSite.Cluster, "127.0.0.2", "passphrase", "a"), folder["hsm.sock"], hsm.Socket);
        scripted.On<GetCertificatesRequest, GetCertificatesReply>(_ => new("", "", "", "", cluster.Pem, customer.Pem));
        using var certificate = customer.IssueServer(IPAddress.Loopback);
        var ofClient = SslStreamCertificateContext.Create(certificate, null, offline: true);

        var options = await hsm.ClientOptionsAsync(BackupSite.Owner.ToDeployed(), ofClient, BackupSite.Cancel);

        Assert.Same(ofClient, options.ClientCertificate);
        var endPoint = Assert.Single(options.Hsms);
        Assert.Equal((BackupSite.Cluster, true, 2223), (options.ClusterId, IPAddress.IsLoopback(endPoint.Address), endPoint.Port));
        Assert.Equal(customer.Pem, await File.ReadAllTextAsync(Path.Combine(hsm.Folder, "customerCA.crt"), BackupSite.Cancel));
    }
}
