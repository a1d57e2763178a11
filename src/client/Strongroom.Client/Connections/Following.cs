namespace Strongroom.Client.Connections;

/// <summary>Asks an HSM for the planned changes of a <see cref="FollowedCluster"/>.</summary>
internal static class Following
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(2);

    /// <exception cref="HsmRefusedException">The HSM can't read its store.</exception>
    public static async Task LearnAsync(Connector connector, Connection openConnection)
    {
        if (connector.Followed is not { } cluster || openConnection.Hsm is not { Location.Last: { } address } hsm)
        {
            return;
        }

        var current = cluster.Read();
        Connection? newConnection = null;
        try
        {
            var announced = await AskAsync(openConnection).InContext();
            if (announced.IsSame(current))
            {
                return;
            }

            if (!current.Trusts(announced.Key))
            {
                connector.Logger.ChangeNotFollowed($"{address} names an unknown key. {ClusterTrust.StaleBundleHint}");
                return;
            }

            // The open connection may use a stolen key that is no longer trusted, so confirm on a new connection.
            newConnection = await connector.OpenWithoutTicketAsync(hsm, ClusterTrust.FromKeys(announced.Key, nextClusterKeySha256: null), Within).InContext();
            var confirmed = await AskAsync(newConnection).InContext();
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
            newConnection?.Retire();
        }

        async Task<ClusterFacts> AskAsync(Connection connection)
        {
            var call = connection.CallAsync<GetClusterTrustRequest, GetClusterTrustReply>(connector.NextId(), new(), Within, CancellationToken.None);
            var reply = await call.InContext();
            return current.UpdateFrom(reply, address);
        }
    }
}
