namespace Strongroom.Client.Connections;

/// <summary>Asks an HSM for the planned changes of a <see cref="FollowedCluster"/>.</summary>
internal static class Following
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(2);

    /// <exception cref="HsmRefusedException">The HSM is older than 0.10.0, or can't read its store.</exception>
    public static async Task LearnAsync(Connector connector, Connection open)
    {
        if (connector.Followed is not { } cluster || open.Hsm is not { Location.Last: { } address } hsm)
        {
            return;
        }

        var known = cluster.Read();
        Connection? fresh = null;
        try
        {
            var announced = await AskAsync(open).InContext();
            if (announced.IsSame(known))
            {
                return;
            }

            if (!known.Trusts(announced.Key))
            {
                connector.Logger.ChangeNotFollowed($"{address} names an unknown key. {ClusterTrust.Stale}");
                return;
            }

            // The open connection may lead to the thief of a key that is no longer trusted. So only a new connection counts.
            fresh = await connector.OpenWithoutTicketAsync(hsm, ClusterTrust.FromKeys(announced.Key, null), Within).InContext();
            var confirmed = await AskAsync(fresh).InContext();
            if (confirmed.Key == announced.Key)
            {
                cluster.Learn(confirmed, connector.Logger);
            }
        }
        catch (Exception e) when (e is HsmNotTrustedException or FormatException or ArgumentException)
        {
            connector.Logger.ChangeNotFollowed(e.Message);
        }
        finally
        {
            fresh?.Retire();
        }

        async Task<ClusterFacts> AskAsync(Connection connection) =>
            known.After(
                await connection.CallAsync<GetClusterTrustRequest, GetClusterTrustReply>(connector.NextId(), new(), Within, CancellationToken.None).InContext(),
                address
            );
    }
}
