using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Hsms;

/// <summary>A scripted HSM that names a cause in each state in which it does not serve.</summary>
internal sealed class AnsweringHsm : ScriptedControlSocket
{
    public AnsweringHsm(Layout layout, HsmRecord deployed)
        : base(deployed, layout.ControlSocket(deployed.Id))
    {
        Folder = layout.Hsm(deployed.Id);
        SocketFile = layout.ControlSocket(deployed.Id);
    }

    public string Folder { get; }

    public string SocketFile { get; }

    public void Enter(HsmState state) => Report = Report with { State = (ulong)state, Cause = state == HsmState.Active ? "" : "the cause" };

    public void Stop() => File.Delete(SocketFile);

    protected override DescribeHsmReply Describe()
    {
        return new(Name, Deployed.Cluster, Report.State, Report.Cause, Report.RootOfTrust, "", 0, 0, 0, []);
    }
}
