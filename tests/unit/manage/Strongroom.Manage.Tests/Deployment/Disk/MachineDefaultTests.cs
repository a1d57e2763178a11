using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class MachineDefaultTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string Defaults => _folder.File("opt/etc");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Every_client_gets_a_link_to_the_folder_that_was_set_last()
    {
        var last = new Layout(_folder.File("mail"));

        Assert.Null(new MachineDefault(Defaults).Set(new Layout(_folder.File("web"))));
        Assert.StartsWith(_folder.File("web"), new MachineDefault(Defaults).Set(last), StringComparison.Ordinal);

        var links = new DirectoryInfo(Defaults).GetFiles();
        Assert.Equal(
            ["cloudhsm-cli.cfg", "cloudhsm-dyn.cfg", "cloudhsm-jce.cfg", "cloudhsm-openssl-provider.cfg", "cloudhsm-pkcs11.cfg"],
            links.Select(link => link.Name).Order()
        );
        Assert.All(links, link => Assert.Equal(ClientConfiguration.PathIn(last), link.LinkTarget));
    }

    [Fact]
    public void File_of_a_configure_tool_is_named_and_nothing_is_changed()
    {
        var written = Path.Combine(Directory.CreateDirectory(Defaults).FullName, "cloudhsm-jce.cfg");
        File.WriteAllText(written, "{}");

        var refusal = Assert.Throws<RefusalException>(() => new MachineDefault(Defaults).Set(new Layout(_folder.File("web"))));

        Assert.Contains(written, refusal.Message, StringComparison.Ordinal);
        Assert.Equal([written], Directory.GetFiles(Defaults));
        Assert.Equal("{}", File.ReadAllText(written));
    }

    [Fact]
    public void Repeated_command_reports_no_former_folder_and_all_users_can_reach_the_links()
    {
        var layout = new Layout(_folder.File("web"));
        new MachineDefault(Defaults).Set(layout);
        File.WriteAllText(Path.Combine(Defaults, "cloudhsm-cli.cfg.new"), "left by a killed command");

        Assert.Null(new MachineDefault(Defaults).Set(layout));
        Assert.All(new[] { Defaults, _folder.File("opt") }, path => Assert.Equal("755", Convert.ToString((int)File.GetUnixFileMode(path), 8)));
    }

    [Fact]
    public void Existing_parent_folder_keeps_its_mode()
    {
        Directory.CreateDirectory(_folder.File("opt")).UnixFileMode = PrivateFile.OwnerOnlyDirectory;

        new MachineDefault(Defaults).Set(new Layout(_folder.File("web")));

        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(_folder.File("opt")));
    }

    // File.Delete reports a folder as a denied access, also to root.
    [Fact]
    public void Denied_access_names_the_folder_and_advises_root()
    {
        Directory.CreateDirectory(Path.Combine(Defaults, "cloudhsm-pkcs11.cfg.new"));
        var layout = new Layout(_folder.File("web"));

        var refusal = Assert.Throws<RefusalException>(() => new MachineDefault(Defaults).Set(layout));

        Assert.EndsWith($"{Defaults}: permission denied.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("Repeat the command as root.", refusal.Remedy);
    }
}
