using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Settings.Merging;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class BackupChoicesTests
{
    private static readonly BackupEntry Kept = Entry('a') with { NeverExpires = true };

    [Fact]
    public void Each_choice_alone_needs_a_record()
    {
        BackupEntry[] chosen = [Kept, Entry('a') with { Tags = [new("key", "")] }, Entry('a') with { Policy = "{}" }];

        Assert.All(chosen, backup => Assert.True(SharedChoices.HasUnshared(RecordOf(backup), Cluster, RecordSet.Empty)));
        Assert.False(SharedChoices.HasUnshared(RecordOf(Entry('a')), Cluster, RecordSet.Empty));
        Assert.False(SharedChoices.HasUnshared(RecordOf(Kept with { Content = OtherCluster }), Cluster, RecordSet.Empty));
        Assert.False(SharedChoices.HasUnshared(RecordOf(Kept).With(Owner with { Deleted = Now }), Cluster, RecordSet.Empty));
    }

    [Theory]
    [InlineData(true, false, false, true)]
    [InlineData(false, false, false, false)]
    [InlineData(true, true, false, false)]
    [InlineData(true, false, true, false)]
    public void Only_a_new_promise_to_keep_a_backup_cancels_its_pending_deletion(bool isPromised, bool wasPromised, bool isDeleted, bool isRescued)
    {
        var shared = Stored(
            Entry('a') with
            {
                NeverExpires = isPromised,
                Policy = "{}",
                PolicyIds = new() { ["arn"] = "id" },
            }
        );
        var pending = Entry('a') with
        {
            State = BackupState.PendingDeletion,
            Deletion = Now,
            NeverExpires = wasPromised,
            IsDeleted = isDeleted,
            Sharing = new(),
        };

        var followed = SharedChoices.Follow(RecordOf(pending), Cluster, shared).Backups[0];

        Assert.Equal((isRescued, isRescued, isPromised), (followed.State == BackupState.Ready, followed.Deletion is null, followed.NeverExpires));
        Assert.True(followed is { Policy: "{}", Sharing: { Revision: 1, IsChanged: false } });
        Assert.Equal("id", followed.PolicyIds!["arn"]);
    }

    [Theory]
    [InlineData("stored", "stored")]
    [InlineData(null, "local")]
    public void Combined_choices_prefer_the_stored_tag_and_policy(string? storedPolicy, string policy)
    {
        var shared = Stored(
            Entry('a') with
            {
                Tags = [new("key", "stored")],
                Policy = storedPolicy,
                PolicyIds = new() { ["arn"] = "stored" },
            }
        );
        var local = Kept with
        {
            Tags = [new("key", "local")],
            Policy = "local",
            PolicyIds = new() { ["arn"] = "local" },
        };

        var combined = SharedChoices.Share(RecordOf(local), Cluster, shared).Record.Backups[0];

        Assert.Equal(("stored", policy), (Assert.Single(combined.Tags).Value, combined.PolicyIds!["arn"]));
        Assert.Equal(policy, combined.Policy);
        Assert.Equal(new SharingMark(2), combined.Sharing);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Quorum_protects_the_promise_to_keep_a_backup(bool isPromised, bool hasQuorum, bool isProtected)
    {
        var backup = Entry('a') with { NeverExpires = isPromised, Policy = "{}" };
        var shared = hasQuorum ? Stored(backup).Apply([new("cluster/quorum", [1])]) : Stored(backup);
        var edited = RecordOf(Entry('a') with { Sharing = new(1) });

        var approved = SharedChoices.UndoUnapprovedRetention(edited, Cluster, shared).Backups[0];
        var afterDeletion = SharedChoices.Share(RecordOf(backup with { IsDeleted = true, Sharing = new(1) }), Cluster, shared).Shared;

        Assert.Equal((isProtected, isProtected), (approved.NeverExpires, approved.Policy is not null));
        Assert.Equal(isProtected, afterDeletion.WritesTo(shared) is []);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_changed_entries_are_marked(bool isFinal)
    {
        var before = RecordOf(Entry('a') with { Sharing = new(3) });

        var marked = SharedChoices.MarkChanged(before, before.With(Kept with { Sharing = new(3) }), Cluster, isFinal);

        Assert.Equal(isFinal ? new SharingMark(3, IsChanged: true) : null, marked.Backups[0].Sharing);
        Assert.Equal(new SharingMark(), marked.Clusters[0].Sharing);
    }

    [Fact]
    public void Each_backup_has_its_own_record_and_a_deletion_removes_only_that()
    {
        var both = RecordOf(Kept).With(Kept with { Backup = IdOf('b') });
        var (record, shared) = SharedChoices.Share(both, Cluster, RecordSet.Empty);
        var deleted = record.WithBackup(IdOf('a'), backup => backup with { IsDeleted = true });

        Assert.Equal("ab", KeptElsewhere(shared));
        Assert.Equal("b", KeptElsewhere(SharedChoices.Share(deleted, Cluster, shared).Shared));

        static string KeptElsewhere(RecordSet records)
        {
            var followed = SharedChoices.Follow(RecordOf(Entry('a')).With(Entry('b')), Cluster, records);
            return Letters(followed.Backups.Where(backup => backup.NeverExpires).Select(backup => backup.Backup));
        }
    }

    [Fact]
    public void Promise_to_keep_a_backup_does_not_make_an_unfinished_one_ready()
    {
        var unfinished = RecordOf(Entry('a') with { State = BackupState.Creating });

        var followed = SharedChoices.Follow(unfinished, Cluster, Stored(Kept)).Backups[0];

        Assert.Equal((true, BackupState.Creating), (followed.NeverExpires, followed.State));
    }

    [Fact]
    public void Quorum_keeps_other_changes_of_a_backup_that_still_never_expires()
    {
        var changed = Kept with { Policy = "{}", Sharing = new(1, IsChanged: true) };
        var shared = Stored(Kept).Apply([new("cluster/quorum", [1])]);

        Assert.Equal(changed, SharedChoices.UndoUnapprovedRetention(RecordOf(changed), Cluster, shared).Backups[0]);
    }

    // Machines with other releases read the same records.
    [Fact]
    public void Shared_records_keep_their_names_and_their_format()
    {
        var all = SharedChoices.Share(ApiRecord.Empty.With(Owner).With(Kept), Cluster, RecordSet.Empty).Shared;
        var shared = SharedOwner.Share(Owner, all);

        Assert.Equal("""{"hsm_type":"hsm2m.medium","retention_days":90,"tags":[],"subnets":[]}""", JsonOf("cluster"));
        Assert.Equal("""{"never_expires":true,"tags":[],"policy":null,"policy_ids":null}""", JsonOf(IdOf('a')));
        Assert.Equal($"\"{Account} {Region}\"", JsonOf("owner"));

        string? JsonOf(string name) => shared.Find(SharedValue.Kind, $"api/{name}")?.Json;
    }

    [Fact]
    public void Quorum_leaves_a_backup_without_a_record_as_it_is()
    {
        var quorum = RecordSet.Empty.Apply([new("cluster/quorum", [1])]);

        Assert.Equal(Entry('a'), SharedChoices.UndoUnapprovedRetention(RecordOf(Entry('a')), Cluster, quorum).Backups[0]);
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 4)]
    public void Lost_record_gets_a_new_revision_only_after_a_change(bool isChanged, int revision)
    {
        var (record, _) = SharedChoices.Share(RecordOf(Kept with { Sharing = new(3, isChanged) }), Cluster, RecordSet.Empty);

        Assert.Equal(new SharingMark(revision), record.Backups[0].Sharing);
    }

    private static ApiRecord RecordOf(BackupEntry backup) => ApiRecord.Empty.With(Owner with { Sharing = new() }).With(backup);

    private static RecordSet Stored(BackupEntry backup) => SharedChoices.Share(RecordOf(backup), Cluster, RecordSet.Empty).Shared;
}
