namespace Strongroom.HsmHost.Consistency;

/// <summary>Three HSMs answer many clients as a single one could have answered, also while they are killed and stopped.</summary>
[Collection(typeof(ThreeHsms))]
[SystemTest(Needs.Processes)]
public sealed class OneHistoryTests(ThreeHsms hsms)
{
    [Fact]
    public Task Three_HSMs_give_one_consistent_history() => RoundsAsync(1, faults: 0);

    [Fact]
    public Task Three_HSMs_give_one_consistent_history_while_they_are_killed_and_stopped() => RoundsAsync(1, faults: 4);

    [Fact]
    public async Task Listing_shows_what_another_program_has_just_changed_at_another_HSM()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var changing = await hsms.Cluster.AdminAsync(hsms.Cluster.Nodes[0]);
        await using var listing = await hsms.Cluster.AdminAsync(hsms.Cluster.Nodes[1]);
        foreach (var name in Enumerable.Range(0, 5).Select(number => $"listed{number}"))
        {
            await changing.CreateUserAsync(name, Wire.Role.CryptoUser, Membership.TestCluster.UserPassword, cancel);
            Assert.Contains(await listing.ListUsersAsync(cancel), user => user.Name == name);
        }
    }

    [Fact(Explicit = true)]
    public Task History_is_consistent_in_two_hundred_rounds() => RoundsAsync(200, faults: 0);

    [Fact(Explicit = true)]
    public Task History_is_consistent_through_five_hundred_kills_and_stops() => RoundsAsync(100, faults: 5);

    private Task RoundsAsync(int rounds, int faults) => HistoryRounds.RunAsync(hsms.Cluster, new ClusterFaults(hsms.Cluster), rounds, faults);
}
