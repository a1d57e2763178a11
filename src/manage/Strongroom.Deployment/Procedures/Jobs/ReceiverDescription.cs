using Strongroom.AuditReceivers;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>A receiver of the audit logs, as <c>strongroom audit receiver list</c> shows it.</summary>
/// <param name="Server">Only the scheme, host and port of a URL, because its other parts can contain a secret.</param>
/// <param name="Calls">Whether the receiver also gets the trail.</param>
public sealed record ReceiverDescription(string Name, string Kind, string Server, bool Calls)
{
    /// <summary>Returns the receivers in the settings of this machine's HSMs.</summary>
    public static ReceiverDescription[] ReadAll(Layout layout, DeployedCluster cluster)
    {
        var receivers = new JobRecords(layout, cluster).OwnHsms.SelectMany(hsm => ForwardingFiles.ReadAll(layout, hsm));
        return [.. receivers.Select(Describe).Distinct()];
    }

    private static ReceiverDescription Describe(ForwardSettings receiver)
    {
        if (receiver.Kind == ForwardKind.Syslog)
        {
            return new(receiver.Name, "syslog", receiver.To, receiver.Calls);
        }

        var server = new Uri(receiver.To).GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
        return new(receiver.Name, "otlp", server, receiver.Calls);
    }
}
