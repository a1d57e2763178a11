using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.WebConsole.Clusters;

namespace Strongroom.WebConsole.Logins;

/// <summary>Ends the sessions of deleted or revoked identities, and cluster logins that lost their permission.</summary>
/// <remarks>A waiting change ends with its cluster login.</remarks>
internal static class Withdrawals
{
    private static readonly TimeSpan SweepWithin = TimeSpan.FromSeconds(5);

    /// <summary>Ends the session if it is revoked. Otherwise ends cluster logins that are no longer allowed.</summary>
    /// <param name="calls">Makes the permission checks. If null, each cluster login's own Calls makes them.</param>
    /// <returns>False if the session was ended.</returns>
    /// <exception cref="RefusedException">The server of the APIs does not answer, so a permission can't be checked.</exception>
    public static async Task<bool> CheckAsync(Site site, BrowserSession session, PersonCalls? calls, CancellationToken cancel)
    {
        var personExists = session.Person.IsIn(site.Identities.Read().Record);
        if (!personExists || ConsoleAccess.IsRevoked(site.Identities.Records.Read(), session.Person.Id, session.Began))
        {
            await site.Sessions.EndAsync(other => other == session);
            return false;
        }

        foreach (var (cluster, login) in session.Clusters)
        {
            try
            {
                await (calls ?? login.Calls).RequireAsync(ClusterLogin.Permission, new() { ["ClusterId"] = cluster }, login.Region, cancel);
            }
            catch (RefusedException refusal) when (refusal.IsDenial)
            {
                await session.LogOutOfClusterAsync(cluster);
            }
        }

        return true;
    }

    /// <summary>Checks all sessions, including those that send no requests.</summary>
    public static async Task SweepAsync(Site site)
    {
        using var deadline = new CancellationTokenSource(SweepWithin, site.Time);
        try
        {
            await Task.WhenAll(site.Sessions.All.Select(session => CheckAsync(site, session, calls: null, deadline.Token)));
        }
        catch (Exception failed)
            when (failed is RefusedException or OperationCanceledException or IdentityException or IOException or UnauthorizedAccessException)
        {
            // Each use of a session repeats the check, and is refused while the check fails.
        }
    }
}
