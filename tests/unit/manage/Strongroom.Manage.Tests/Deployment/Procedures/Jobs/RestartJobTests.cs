using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class RestartJobTests
{
    private static readonly Layout Folder = new("/srv/strongroom");

    [Fact]
    public void Upgrade_is_done_when_all_run_one_version() =>
        Assert.Equal(new Version(1, 2, 0), RestartJob.RequireOneVersion(Folder, MembersWith("1.2.0", "1.2.0")));

    [Theory]
    [InlineData("1.2.0", "unknown", "b has done its part, but does not answer now.")]
    [InlineData("1.2.0", "1.10.0", "a still runs 1.2.0, because 1.10.0 is not installed there.")]
    [InlineData("1.2.1", "1.2.0", "b still runs 1.2.0, because 1.2.1 is not installed there.")]
    public void Upgrade_names_a_machine_that_is_silent_or_behind(string a, string b, string message) =>
        Assert.Equal(message, Assert.Throws<RefusalException>(() => RestartJob.RequireOneVersion(Folder, MembersWith(a, b))).Message);

    [Fact]
    public void Version_is_new_only_while_all_machines_serve_with_an_earlier_one()
    {
        var earlier = MembersWith("0.1.0", "0.9.0");

        Assert.True(RestartJob.IsNewVersion(earlier));
        Assert.False(RestartJob.IsNewVersion([earlier[0], earlier[1] with { Serves = false }]));
        Assert.False(RestartJob.IsNewVersion(MembersWith("0.1.0", InstalledPrograms.Version)));
    }

    private static JobMember[] MembersWith(string a, string b) => [MemberWith("a", a), MemberWith("b", b)];

    private static JobMember MemberWith(string name, string version) =>
        new(name, name, false, new("", name, "id")) { Version = Version.TryParse(version, out var parsed) ? parsed : null };
}
