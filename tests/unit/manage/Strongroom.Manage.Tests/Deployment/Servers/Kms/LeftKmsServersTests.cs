using System.Text;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class LeftKmsServersTests
{
    [Theory]
    [InlineData("kms-1.hsm-a kms-2.hsm-b kms-3", "The KMS server of that machine", "kms-1.hsm-a")]
    [InlineData("kms-2.hsm-ab kms-3 kms-4", "If that machine had one of these", "kms-3 kms-4")]
    [InlineData("kms-2.hsm-b", "", "")]
    [InlineData("kms-1.hsm-a kms-2.hsm-a", "The KMS server of that machine", "kms-1.hsm-a kms-2.hsm-a")]
    [InlineData(null, "If that machine had a KMS server", BackupSite.Cluster)]
    public void Report_names_the_servers_that_can_be_on_the_machine_of_the_removed_HSM(string? others, string start, string lastWords)
    {
        using var site = new BackupSite(hasRepository: false);

        LeftKmsServers.Report(site.Layout, BackupSite.Owner.ToDeployed(), "hsm-a", others?.Split(' '), site);

        var commands = site.Reports.Skip(1).Select(report => report.Text).ToArray();
        Assert.StartsWith(start, site.Output, StringComparison.Ordinal);
        Assert.Equal(start is "", site.Reports.Count == 0);
        Assert.Equal(lastWords, string.Join(' ', commands.Select(command => command.Split(' ')[^1])));
        Assert.All(commands, command => Assert.Contains(others is null ? "kms server list" : "kms server delete", command, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Report_asks_as_the_admin_and_leaves_out_the_own_server()
    {
        await using var site = new ScriptedServingHsm();
        var files = new KmsFiles(site.Layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new(KmsRecord.CurrentFormat, site.Cluster.Cluster, "kms-own"));
        site.Hsm.On((AttachRequest asked) => new AttachReply(asked.Ticket is { Length: > 0 }));
        site.Note((LoginRequest asked) => $"{(UserType)asked.UserType} {Encoding.UTF8.GetString(asked.Pin.Span)}", new LoginReply(new byte[1], 3600));
        site.Hsm.On((ListKmsServersRequest _) => new ListKmsServersReply([new("kms-own", new byte[1]), new("kms-other", new byte[1])]));

        await ReportAsync(site);

        Assert.Equal("So alice:password", site.Calls);
        Assert.Equal(
            OwnCommand.In(site.Layout, "kms server delete", "--cluster", site.Cluster.Cluster, "kms-other"),
            Assert.Single(site.Folder.Reports.Skip(1)).Text
        );
    }

    [Theory]
    [InlineData("password")]
    [InlineData("second factor")]
    [InlineData("stopped")]
    public async Task Report_gives_general_advice_when_the_admin_can_not_log_in(string obstacle)
    {
        await using var site = new ScriptedServingHsm();
        site.AddUser("alice", Role.Admin, multiFactor: obstacle == "second factor");
        site.Hsm.On((BeginMfaLoginRequest _) => new BeginMfaLoginReply(new byte[1]));
        site.Hsm.Refuse(Function.Login, Ckr.PinIncorrect, "wrong password");
        if (obstacle == "stopped")
        {
            site.Hsm.Stop();
        }

        await ReportAsync(site);

        Assert.Equal(OwnCommand.In(site.Layout, "kms server list", "--cluster", site.Cluster.Cluster), site.Folder.Reports[^1].Text);
    }

    private static Task ReportAsync(ScriptedServingHsm site) =>
        LeftKmsServers.ReportAsync(
            site.Layout,
            site.Cluster,
            "hsm-a",
            new("alice", "password"u8.ToArray(), default),
            site.Folder,
            TestContext.Current.CancellationToken
        );
}
