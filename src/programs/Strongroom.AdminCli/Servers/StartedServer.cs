using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.AdminCli.Servers;

/// <summary>Prints "ok" for a server only when its port is open.</summary>
internal static class StartedServer
{
    public static async Task ReportAsync(Layout layout, string address, string success, CancellationToken cancel)
    {
        if (await ListenAddress.AwaitListenerAsync(address, TimeProvider.System, cancel))
        {
            Screen.Done(success);
        }
        else
        {
            Screen.Warning($"The setting is stored, but nothing listens at https://{address} yet. Run: {OwnCommand.In(layout, "status")}");
        }
    }
}
