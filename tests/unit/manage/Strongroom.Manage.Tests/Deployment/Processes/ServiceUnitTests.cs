using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class ServiceUnitTests
{
    [Theory]
    [InlineData("/var/lib/strongroom", "strongroom")]
    [InlineData("/var/lib/strongroom-b", "strongroom@b")]
    [InlineData("/var/lib/strongroom-", null)]
    [InlineData("/var/lib/strongroom-b/c", null)]
    [InlineData("/var/lib/strongrooms", null)]
    [InlineData("/srv/strongroom", null)]
    public void Folder_maps_to_the_service_that_the_packages_install_for_it(string folder, string? service) =>
        Assert.Equal(service, ServiceUnit.NameFor(folder));

    [Theory]
    [InlineData("/media/offsite", false)]
    [InlineData("/backups", false)]
    [InlineData("/etcd-backups", false)]
    [InlineData("/etc", true)]
    [InlineData("/boot/backups", true)]
    [InlineData("/efi", true)]
    [InlineData("/usr/local/backups", true)]
    [InlineData("/home/alice/backups", true)]
    [InlineData("/tmp", true)]
    public void Sandbox_protects_only_the_system_the_homes_and_temporary_files(string folder, bool isProtected) =>
        Assert.Equal(isProtected, ServiceUnit.IsProtected(folder));

    [Fact]
    public async Task Lend_lends_nothing_when_the_supervisor_cannot_read_one_file()
    {
        using var machine = new MachineFolder();
        var (layout, key, hidden) = (machine.Layout, machine.PathOf("key"), machine.PathOf("hidden"));
        var lent = new LentFiles(layout);
        await File.WriteAllTextAsync(key, "key", TestContext.Current.CancellationToken);
        lent.CreateFolderOnce(() => []);
        Directory.CreateDirectory(layout.Servers);
        Assert.True(ServiceUnit.CanRead(layout, hidden));
        await using var supervisor = new ScriptedSupervisor(layout.SupervisorSocket);

        Assert.Equal((true, false), (ServiceUnit.CanWrite(layout, layout.Root), ServiceUnit.CanWrite(layout, key)));
        Assert.Contains($"can't read {hidden}", Assert.Throws<RefusalException>(() => ServiceUnit.LendToServers(layout, [key, hidden])).Message);
        Assert.Equal(key, lent.Find(key));

        await File.WriteAllTextAsync(hidden, "now readable", TestContext.Current.CancellationToken);
        ServiceUnit.LendToServers(layout, [key, hidden]);
        Assert.NotEqual(key, lent.Find(key));
        Assert.NotEqual(hidden, lent.Find(hidden));
    }

    [Fact]
    public async Task Supervisor_can_read_but_not_write_a_read_only_folder()
    {
        using var machine = new MachineFolder();
        var (layout, folder) = (machine.Layout, machine.PathOf("read-only"));
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await using var supervisor = new ScriptedSupervisor(layout.SupervisorSocket);

        Assert.True(ServiceUnit.CanRead(layout, folder));
        Assert.Equal(Environment.IsPrivilegedProcess, ServiceUnit.CanWrite(layout, folder));
    }

    [Fact]
    public void Folder_outside_var_lib_has_no_service()
    {
        var layout = new Layout("/srv/strongroom");

        Assert.Null(ServiceUnit.FindInstalled(layout));
        Assert.Null(ServiceUnit.FindEnabled(layout));
    }

    [Theory]
    [InlineData("/root/key", "/root/")]
    [InlineData("/home/alice/key", "/home/")]
    [InlineData("/tmp/key", "/tmp/")]
    [InlineData("/var/tmp/key", "/var/tmp/")]
    [InlineData("/run/user/1000/key", "/run/user/")]
    [InlineData("/etc/strongroom/key", null)]
    [InlineData("/homes/key", null)]
    public void Sandbox_hides_only_the_homes_and_temporary_files(string file, string? folder) => Assert.Equal(folder, ServiceUnit.FindHiddenFolder(file));

    [Fact]
    public void Service_has_a_user_only_when_that_exists()
    {
        Assert.Equal("root", ServiceUnit.FindUser("root"));
        Assert.Null(ServiceUnit.FindUser("strongroom@no-such-user"));
        Assert.False(ServiceUnit.ContainsThisProcess("strongroom@no-such-user"));
    }
}
