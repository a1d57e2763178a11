namespace Strongroom.Platform.Tests.Network;

public sealed class FollowedAddressesTests : IDisposable
{
    private static readonly string[] Configured = ["a:1", "b:1", "c:1"];
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-followed-").FullName;

    private string Kept => Path.Combine(_folder, FollowedAddresses.EtcdFileName);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_replaced_member_is_dropped_and_other_names_of_members_stay()
    {
        var begun = FollowedAddresses.Read(null, ["a:1", "balancer:1", "c:1"]);
        Assert.Equal(["a:1", "balancer:1", "c:1", "b:1"], begun.Follow(["a:1", "b:1", "c:1"]).Current);
        Assert.Equal(["a:1", "balancer:1", "b:1", "d:1"], begun.Follow(["a:1", "b:1", "c:1"]).Follow(["a:1", "b:1", "d:1"]).Current);
    }

    [Fact]
    public void Saved_members_are_used_until_the_configuration_is_edited()
    {
        FollowedAddresses.Read(Kept, Configured).Follow(Configured).Follow(["d:1", "e:1", "f:1"]).Write(Kept);
        Assert.Equal(["d:1", "e:1", "f:1"], FollowedAddresses.Read(Kept, Configured).Current);
        Assert.Equal(["g:1"], FollowedAddresses.Read(Kept, ["g:1"]).Current);
    }

    [Fact]
    public void A_damaged_file_is_ignored()
    {
        File.WriteAllText(Kept, "{");
        Assert.Equal(Configured, FollowedAddresses.Read(Kept, Configured).Current);
    }
}
