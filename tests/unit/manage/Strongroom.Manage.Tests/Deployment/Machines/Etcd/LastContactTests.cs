using Strongroom.Deployment.Machines.Etcd;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

public sealed class LastContactTests
{
    [Theory]
    [InlineData(3, 340, 20UL, false)]
    [InlineData(3, 340, null, false)]
    [InlineData(3, 341, 20UL, true)]
    [InlineData(3, 339, 21UL, true)]
    [InlineData(4, 1, 1UL, true)]
    [InlineData(2, 900, 900UL, false)]
    public void Backup_is_newer_when_it_has_a_later_commit_of_either_store(ulong epoch, ulong sequence, ulong? ofKms, bool isNewer) =>
        Assert.Equal(isNewer, LastContact.IsNewer(new(epoch, sequence, ofKms), new(3, 340, 20)));
}
