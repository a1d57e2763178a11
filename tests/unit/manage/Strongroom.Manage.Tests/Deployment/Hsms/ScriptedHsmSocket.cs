using Strongroom.Deployment;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

/// <summary>A scripted HSM whose control.sock is a link to its socket.</summary>
internal sealed class ScriptedHsmSocket : ScriptedControlSocket
{
    public ScriptedHsmSocket(HsmRecord deployed, string path, string link)
        : base(deployed, path)
    {
        Link = link;
        File.CreateSymbolicLink(link, path);
    }

    /// <summary>The path of control.sock in the HSM's folder.</summary>
    public string Link { get; }

    public void Enter(HsmState state) => Report = Report with { State = (ulong)state };

    public void Stop() => File.Delete(Link);

    protected override DescribeHsmReply Describe()
    {
        return new(Name, Deployed.Cluster, Report.State, "", Report.RootOfTrust, "", Report.Epoch, 0, 0, []);
    }
}
