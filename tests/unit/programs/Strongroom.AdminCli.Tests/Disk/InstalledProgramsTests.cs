using Strongroom.Deployment.Disk;

namespace Strongroom.AdminCli.Tests.Disk;

public sealed class InstalledProgramsTests
{
    [Fact]
    public void Link_replaces_old_links_and_drafts_and_only_a_deployment_gets_the_HSM()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        string[] clients = ["cloudhsm-cli", "configure-cli", "configure-dyn", "configure-jce", "configure-openssl-provider", "configure-pkcs11"];
        string[] links = [.. clients.Select(name => $"{name} cloudhsm-cli"), "strongroom strongroom"];

        InstalledPrograms.LinkClients(layout);
        Assert.Equal(links, ListLinks());

        File.Delete(folder["bin/strongroom"]);
        File.CreateSymbolicLink(folder["bin/strongroom"], folder["earlier/strongroom"]);
        File.WriteAllText(folder[$"bin/strongroom.{Environment.ProcessId}.new"], "");
        InstalledPrograms.Link(layout);
        Assert.Equal(links.Append("strongroom-hsm strongroom-hsm"), ListLinks());

        IEnumerable<string> ListLinks() =>
            new DirectoryInfo(layout.Programs)
                .GetFiles()
                .Select(link => $"{link.Name} {Path.GetRelativePath(AppContext.BaseDirectory, link.LinkTarget ?? link.FullName)}")
                .Order(StringComparer.Ordinal);
    }
}
