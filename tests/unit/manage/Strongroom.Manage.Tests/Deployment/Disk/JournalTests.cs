using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class JournalTests : EmptyDeployment
{
    [Theory]
    [InlineData(ClusterA, "other")]
    [InlineData(ClusterB, "init own")]
    public void EndAllOf_ends_the_setup_only_with_the_first_cluster(string deleted, string left)
    {
        Deploy();
        var journal = new Journal(Layout);
        foreach (var entry in new[] { Begun("init", ""), Begun("own", ClusterA), Begun("other", ClusterB) })
        {
            journal.Change(entry.Command, entry.Cluster, _ => entry);
        }

        journal.EndAllOf(deleted);

        Assert.Equal(left, string.Join(' ', journal.Read().Select(entry => entry.Command)));
    }

    [Fact]
    public void Entries_change_separately_and_the_last_one_leaves_no_file()
    {
        var journal = new Journal(Layout);
        journal.Change("join", ClusterA, _ => Begun("join", ClusterA));
        journal.Change("join", ClusterB, _ => Begun("join", ClusterB));

        journal.Change("join", ClusterB, entry => entry! with { Step = "second" });

        Assert.Equal("first", journal.Find("join", ClusterA)?.Step);
        Assert.Equal("second", journal.Find("join", ClusterB)?.Step);
        journal.End("join", ClusterA);
        journal.Withdraw("join", ClusterB);
        Assert.Empty(Directory.GetFiles(Layout.Root, "journal*"));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"format":2,"procedures":[]}""")]
    [InlineData("""{"format":1,"procedures":[null]}""")]
    public void Read_refuses_a_damaged_file(string text)
    {
        Put("journal.json", text);

        Refused("can't be read", () => new Journal(Layout).Read());
    }

    [Fact]
    public void Withdraw_keeps_another_command_of_the_same_cluster()
    {
        var journal = new Journal(Layout);
        journal.Change("one", ClusterA, _ => Begun("one", ClusterA));
        journal.Change("two", ClusterA, _ => Begun("two", ClusterA));

        journal.Withdraw("one", ClusterA);

        Assert.Null(journal.Find("one", ClusterA));
        Assert.Null(journal.Find("two", ClusterB));
        Assert.Equal("two", Assert.Single(journal.Read()).Command);
        Assert.True(Has("journal.json.lock"));
    }

    [Fact]
    public void Change_excludes_other_commands_and_End_without_an_entry_writes_nothing()
    {
        var journal = new Journal(Layout);
        journal.End("one", ClusterA);
        Assert.Empty(Directory.GetFiles(Layout.Root, "journal*"));

        journal.Change("one", ClusterA, entry =>
        {
            Assert.Null(ChangeLock.TryOpenExclusively(At("journal.json.lock")));
            return entry;
        });
    }

    [Fact]
    public void Read_finds_no_procedure_when_the_file_has_just_been_deleted()
    {
        // A link without a target exists, but can't be read.
        File.CreateSymbolicLink(At("journal.json"), At("deleted"));

        Assert.Empty(new Journal(Layout).Read());
    }

    private static JournalEntry Begun(string command, string cluster) => new(command, cluster, [], "first");
}
