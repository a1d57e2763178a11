using Strongroom.Deployment;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class UnixUserTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Other_user_must_exist_and_differ_from_the_owner()
    {
        var layout = _machine.Layout;

        Assert.Equal(0u, UnixUser.FindByName("root"));
        Assert.Equal(UnixUser.Own + 1, UnixUser.RequireOtherUser(layout, "USER", $"{UnixUser.Own + 1}"));
        Assert.Throws<RefusalException>(() => UnixUser.RequireOtherUser(layout, "USER", $"{UnixUser.Own}"));
        Assert.Throws<RefusalException>(() => UnixUser.RequireOtherUser(layout, "USER", "no-such-user"));
    }

    [Fact]
    public void Servers_keep_their_user_once_they_have_their_folder()
    {
        Directory.CreateDirectory(_machine.Layout.Servers);

        Assert.Equal(UnixUser.Own + 1, ServersUser.Find(_machine.Layout, $"{UnixUser.Own + 1}"));
        Assert.Null(ServersUser.Find(_machine.Layout, ""));
        Assert.Null(ServersUser.Find(_machine.Layout, null));
    }

    [Fact]
    public void Users_are_found_by_their_names_and_by_the_names_of_their_services()
    {
        var entries = File.ReadAllLines("/etc/passwd").Select(line => line.Split(':'));
        foreach (var fields in entries.Where(entry => entry.Length == 7).DistinctBy(entry => entry[0]))
        {
            var (name, id) = (fields[0], fields[2]);
            Assert.Equal(id, $"{UnixUser.FindByName(name)}");
            Assert.Equal(name, ServiceUnit.FindUser(name.Replace('-', '@')));
            if (id != $"{UnixUser.Own}")
            {
                Assert.Equal(id, $"{UnixUser.RequireOtherUser(_machine.Layout, "USER", name)}");
            }
        }
    }
}
