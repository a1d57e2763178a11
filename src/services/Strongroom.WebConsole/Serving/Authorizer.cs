using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.SigV4;
using Strongroom.Client;
using static Strongroom.WebConsole.Serving.RouteAccess;

namespace Strongroom.WebConsole.Serving;

/// <summary>The console's only authorisation point. It checks each route, and logs the console's operations.</summary>
internal static class Authorizer
{
    /// <summary>Runs a route for a person whose session is valid.</summary>
    /// <exception cref="RefusedException">The person does not have the route's permission.</exception>
    public static async Task<Reply> RunAsync(Visit visit, ConsoleRoute route)
    {
        var access = route.Access;
        CheckRegion(visit, access);
        var permission = access.Kind is Guard.Console or Guard.Cluster ? access.Permissions[0] : null;
        var input = new JsonObject { ["ClusterId"] = access.Kind == Guard.Cluster ? visit.Id : null };
        if (access.Logged is { } logged)
        {
            return await RunOperationAsync(visit, route, logged, permission, input);
        }

        if (permission is not null)
        {
            await visit.Calls.RequireAsync(permission, input, visit.Region, visit.Cancel);
        }

        return await route.Run(visit);
    }

    // Another tab can change the session's region. After such a change, a form must name its region itself.
    private static void CheckRegion(Visit visit, RouteAccess access)
    {
        if (visit.NamedRegion is { } region && !RegionName.IsValid(region))
        {
            throw new RefusedException($"'{region}' is not the name of a region, such as {visit.Site.Region}.");
        }

        var changesRegionalData = !HttpMethods.IsGet(visit.Http.Request.Method) && access.IsRegional;
        if (changesRegionalData && visit.NamedRegion is null && visit.Session.HasChangedRegion)
        {
            throw new RefusedException("Nothing was changed, because this form does not name its region. Load the page again.");
        }
    }

    // Runs a route that is logged as an operation. The server of the APIs checks the permission and writes the event.
    private static async Task<Reply> RunOperationAsync(Visit visit, ConsoleRoute route, string loggedAction, string? permission, JsonObject input)
    {
        // RunRouteAsync sets one of these two. Both stay null if the API server does not let it run.
        Reply? reply = null;
        RefusedException? refusal = null;
        visit.EventName = loggedAction.Split(':')[1];
        try
        {
            await visit.Calls.RunOperationAsync(loggedAction, permission, input, visit.Region, RunRouteAsync);
        }
        catch (RefusedException) when (reply is not null)
        {
            // The route ran, but its event may not be logged. A cluster login must not continue unlogged.
            await visit.Session.LogOutOfClusterAsync(visit.Id);
            throw new RefusedException(
                "The server of the APIs did not confirm that it logged this. Check whether the change was made, and run: strongroom status"
            );
        }

        if (reply is not null)
        {
            return reply;
        }

        throw refusal ?? new RefusedException("The server of the APIs runs another release. Restart the deployment.");

        async Task<OperationOutcome> RunRouteAsync()
        {
            try
            {
                reply = await route.Run(visit);
                return reply is Done { Tone: "bad" } failed ? Outcome("Refused", failed.Message) : Outcome(code: null, message: "");
            }
            catch (Exception failure)
            {
                // Return the failure as an outcome, so that it is logged. The outer method throws it afterwards.
                refusal = Failures.Explain(visit, failure);
                var isInterrupted = failure is HsmUnreachableException or OperationCanceledException;
                var code = refusal.Code.OrNull() ?? "InvalidInput";
                return Outcome(isInterrupted ? OperationOutcome.Unknown : code, refusal.Message);
            }
        }

        OperationOutcome Outcome(string? code, string message) => new(visit.EventName, visit.EventDetails, code, message);
    }
}
