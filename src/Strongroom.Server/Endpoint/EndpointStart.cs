using Strongroom.ControlPlane.Deployment;
using Strongroom.ControlPlane.Endpoint;
using Strongroom.ControlPlane.Status;
using Strongroom.Files;
using Strongroom.Server.Terminal;

namespace Strongroom.Server.Endpoint;

/// <summary>Waits until the endpoint serves, and shows its address. The endpoint serves before the HSMs do.</summary>
internal static class EndpointStart
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(60);

    public static async Task ShowAsync(Layout layout, CancellationToken cancel)
    {
        for (var patience = new Patience(Within); ; await patience.PauseAsync(cancel))
        {
            switch (await new StatusReader(layout).ReadEndpointAsync(cancel))
            {
                case null:
                    return;

                case { IsServing: true } endpoint:
                    Screen.Done($"AWS's clients reach it at {endpoint.Url}, region {endpoint.Region}");
                    return;

                case { Cause.Length: > 0 } endpoint:
                    Screen.Warning($"AWS's clients can't reach {endpoint.Url}: {endpoint.Cause}");
                    return;

                case { } endpoint when patience.IsOver:
                    Screen.Warning($"{endpoint.Url} is not served yet. `strongroom logs` may say why.");
                    return;
            }
        }
    }
}
