using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes.UserSeparation;

public sealed class ServersUserTests : EmptyDeployment
{
    [Fact]
    public void Link_keeps_the_servers_with_the_owner_only_before_their_first_move()
    {
        Guest.SkipWithoutAcls();
        var name = $"{Guest.Id}";
        Assert.Null(ServersUser.Find(Layout, ""));
        Assert.Equal(Guest.Id, ServersUser.Find(Layout, name));
        Refused("is unknown or owns", () => ServersUser.Find(Layout, $"{UnixUser.Own}"));

        Directory.CreateSymbolicLink(At("kms"), Layout.Customer);
        Assert.Null(ServersUser.Find(Layout, name));

        Directory.CreateDirectory(Layout.Servers);
        Assert.Equal(Guest.Id, ServersUser.Find(Layout, name));
    }

    [Theory]
    [InlineData("passphrase", "xks", true, true)]
    [InlineData("file", "xks", true, false)]
    [InlineData("passphrase", "other", true, false)]
    [InlineData("passphrase", "xks", false, false)]
    public void Check_warns_when_servers_of_a_production_deployment_run_as_the_owner(string root, string folder, bool isRunning, bool warns)
    {
        Deploy(First with { RootOfTrust = root });
        Directory.CreateDirectory(At(folder));
        using var servers = new UnixSocketServer(isRunning ? Layout.ServersSocket : At("other.sock"), backlog: 4);

        var findings = ServersUser.Check(Layout).ToArray();

        Assert.Equal(warns ? 1 : 0, findings.Length);
        Assert.All(findings, finding => Assert.Equal(FindingKind.HostAdvice, finding.Kind));
    }

    [Fact]
    public void Check_names_the_link_that_keeps_the_servers_with_the_owner()
    {
        Guest.SkipWithoutAcls();
        Deploy(First with { RootOfTrust = "passphrase" });
        Directory.CreateDirectory(At("xks"));
        using var servers = new UnixSocketServer(Layout.ServersSocket, backlog: 4);
        Assert.StartsWith("Run the deployment as a service", Assert.Single(ServersUser.Check(Layout)).Remedy, StringComparison.Ordinal);

        Directory.CreateSymbolicLink(At("kms"), Layout.Customer);

        Assert.StartsWith($"{At("kms")} is a link", Assert.Single(ServersUser.Check(Layout)).Remedy, StringComparison.Ordinal);
    }
}
