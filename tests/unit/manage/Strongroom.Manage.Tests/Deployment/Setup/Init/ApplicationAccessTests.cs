using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup.Init;

namespace Strongroom.Manage.Tests.Deployment.Setup.Init;

public sealed class ApplicationAccessTests
{
    [Fact]
    public void Application_gets_one_key_of_its_own_user_and_never_that_of_another()
    {
        using var machine = new MachineFolder();
        new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var (files, access) = (new Applications(machine.Layout), new ApplicationAccess(machine.Layout, machine, TimeProvider.System));

        // The second file stands for a run that was interrupted after it had created the user.
        foreach (var name in new[] { "web", "web", "admin" })
        {
            files.CreatePassword(name);
            access.CreateMissing(name);
        }

        access.CreateMissing("web");
        access.CreateMissing("moved");

        var user = Assert.Single(new EndpointFiles(machine.Layout).Identities.Read().Record.Users, one => one.Name != "admin");
        var key = Assert.Single(user.Keys);
        var lines = File.ReadAllLines(files.EnvironmentFileOf("web")).Select(line => line.Replace("'", "")).ToArray();
        Assert.Equal("web", user.Name);
        Assert.Contains($"export AWS_ACCESS_KEY_ID={key.Id}", lines);
        Assert.Contains($"export AWS_SECRET_ACCESS_KEY={key.Secret}", lines);
        Assert.True(files.LacksAccessKey("admin"));
        Assert.Equal([ProgressKind.Done, ProgressKind.Done, ProgressKind.Warning], machine.Reports.Select(report => report.Kind));
    }

    [Fact]
    public void Application_does_not_get_the_key_of_its_user_when_that_has_a_further_policy()
    {
        const string Document = """
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"*","Resource":"*"}]}
            """;
        using var machine = new MachineFolder();
        new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var files = new Applications(machine.Layout);
        var access = new ApplicationAccess(machine.Layout, machine, TimeProvider.System);
        files.CreatePassword("web");
        access.CreateMissing("web");
        new EndpointFiles(machine.Layout).Identities.Change(record =>
            record.WithPolicy(ApplicationPolicy.FindUser(record, "web")!, new UserPolicy("wider", Document))
        );
        files.CreatePassword("web");

        access.CreateMissing("web");

        Assert.True(files.LacksAccessKey("web"));
    }
}
