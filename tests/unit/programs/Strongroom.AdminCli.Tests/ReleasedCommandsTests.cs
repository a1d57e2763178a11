using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Trail;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.AdminCli.Tests;

/// <summary>What 0.11.0 documents, logs, sends and stores keeps its meaning.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class ReleasedCommandsTests
{
    [Fact]
    public void Help_shows_each_command_and_option()
    {
        var lines = Read("5d75dfe5.txt").Where(line => line.StartsWith("strongroom ", StringComparison.Ordinal));
        var commands = lines.Select(line => line["strongroom".Length..].Split(" --", StringSplitOptions.TrimEntries)).Where(parts => parts[0] != "").ToArray();

        Assert.NotEmpty(commands);
        Assert.All(commands, parts =>
        {
            var shown = RealCommands.Visible[parts[0]].Options.Where(option => !option.Hidden);
            Assert.Empty(parts.Skip(1).Except(shown.Select(option => option.Name[2..])));
        });
    }

    [Fact]
    public void Each_logged_command_keeps_the_name_of_its_event()
    {
        var rows = Read("5d75dfe5-events.txt").Select(line => line.Split(" | ")).ToArray();

        Assert.NotEmpty(rows);
        Assert.All(rows, row =>
        {
            Assert.True(RealCommands.Visible.ContainsKey(row[0]) && CommandLog.IsLogged(row[0]));
            Assert.Equal(row[1], EventName.Of(row[0]));
        });
    }

    [Theory]
    [InlineData(
        "host enroll --dir d --cluster c --hsm h --zone b --address ::1 --etcd-endpoints a:1 --etcd-ca a --etcd-cert c --etcd-key k --machine-fips-module --out f",
        "hsm enroll --dir d --cluster c --hsm h --zone b --address ::1 --etcd-endpoints a:1 --etcd-ca a --etcd-cert c --etcd-key k --machine-fips-module --out f"
    )]
    [InlineData("host join --dir d --admission f --sha256 0", "hsm join --dir d f --sha256 0")]
    [InlineData("host leave --dir d --hsm h --out f", "hsm leave --dir d h --out f")]
    [InlineData("cluster delete --dir d --cluster c --yes", "cluster delete --dir d c --yes")]
    [InlineData("--version", "--version")]
    public void Call_to_a_machine_of_the_pool_is_understood(string sent, string meant)
    {
        var words = PoolCalls.Translate(sent.Split(' '));

        Assert.Equal(meant.Split(' '), words);
        Assert.False(TypedCommand.ReportSyntaxError(RealCommands.Parse(words)));
    }

    [Theory]
    [InlineData("restore", "--from /r --key /k --without-region-store", "--repository /r --region-key /k --drill")]
    [InlineData("restore", "--backup /b --root-key /k --without-kms", "--backup /b --root-key /k --without-kms")]
    [InlineData("join", "10.0.0.1 --zone b --machine b --token TOKEN", "10.0.0.1 --zone b --machine b --token TOKEN")]
    [InlineData("machine set-address", "10.0.0.2", "10.0.0.2")]
    [InlineData("machine recover", "--off b --as ann", "--off b --as ann")]
    [InlineData("store move", "--cluster c", "--cluster c")]
    [InlineData("quickstart", "--hsms 2", "--hsms 2")]
    public void Entry_of_the_journal_is_shown_as_a_command_that_works(string command, string stored, string shown)
    {
        var words = OwnCommand.FromJournal("/srv", command, stored.Split(' ')).Split(' ')[1..];

        Assert.Equal($"{command} --dir /srv {shown}", string.Join(' ', words));
        Assert.False(TypedCommand.ReportSyntaxError(RealCommands.Parse(words)));
    }

    private static IEnumerable<string> Read(string name) => File.ReadLines(Path.Combine(Repository.Folder, "tests/data/released/commands", name));
}
