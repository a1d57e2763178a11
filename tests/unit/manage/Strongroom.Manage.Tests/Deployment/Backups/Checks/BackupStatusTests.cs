using Strongroom.Deployment.Backups.Checks;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

public sealed class BackupStatusTests
{
    [Theory]
    [InlineData(0UL, false, null)]
    [InlineData(0UL, true, "c: the last backup may lack recent changes, such as passwords, settings or deletions.")]
    [InlineData(null, true, "c: it is unknown whether the last backup has all keys, because the HSMs or the KMS can't count them now.")]
    [InlineData(1UL, true, "c: 1 key is newer than the last backup, or re-encrypted since then.")]
    [InlineData(2UL, false, "c: 2 keys are newer than the last backup, or re-encrypted since then.")]
    public void Gap_names_new_keys_before_other_changes(ulong? newKeys, bool mayLackChanges, string? gap) =>
        Assert.Equal(gap, new BackupStatus("c", "r", null, null, []) { NewKeys = newKeys, MayLackChanges = mayLackChanges }.Gap);
}
