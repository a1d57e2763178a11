using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Disk.Clients;

/// <summary>DIR/client/env, with which applications of any user find the cluster and the AWS endpoint.</summary>
/// <remarks>It contains no secrets. Each application adds its own PIN or access key.</remarks>
internal static class ApplicationEnvironment
{
    private static string PathIn(Layout layout) => Path.Combine(layout.Client, "env");

    /// <summary>Writes the file. Deletes it if the deployment has neither a cluster nor an endpoint for applications.</summary>
    public static void Write(Layout layout)
    {
        var endpoint = new EndpointFiles(layout).Read();
        var hasCluster = File.Exists(ClientConfiguration.PathIn(layout));
        if (!hasCluster && endpoint is null)
        {
            File.Delete(PathIn(layout));
            return;
        }

        // Recreate a deleted DIR/client. Otherwise the write would fail and keep the HSMs from starting.
        if (!Directory.Exists(layout.Client))
        {
            layout.Create();
        }

        string[] lines =
        [
            "# Written by strongroom for applications. It has no secret: each application sets its own STRONGROOM_PIN (user:password) or access key.",
            .. ShellEnvironment.FirstLines(layout),
            .. hasCluster ? ShellEnvironment.ExportCluster(layout, new ClientFolder(layout).FindLabel() ?? ClientFiles.TokenLabel) : [],
            .. endpoint is null ? [] : EndpointEnvironment.ExportEndpoint(endpoint.Url, endpoint.Region),
        ];
        ApplicationFile.WriteIfChanged(layout, PathIn(layout), string.Join('\n', lines) + "\n", PrivateFile.Everyone);
    }
}
