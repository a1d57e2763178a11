using System.Text.Json;
using Strongroom.Client;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The turn of one of this machine's HSMs in a job.</summary>
/// <param name="Commands">Asks a person for secrets, if there is one.</param>
internal sealed record JobTurn(Layout Layout, DeployedCluster Cluster, HsmRecord Hsm, Job Job, IHsmCommands Commands, IProgress<ProgressReport> Progress)
{
    /// <summary>Whether a person is here who knows that the part needs a passphrase or shares.</summary>
    public bool IsPersonReady { get; init; }

    /// <summary>Makes the HSM do its own part.</summary>
    public Task RunInHsmAsync(CancellationToken cancel) => AskHsmAsync(checkOnly: false, cancel);

    /// <summary>Makes the HSM check that admins have approved exactly this job.</summary>
    public Task RequireApprovalsAsync(CancellationToken cancel) => AskHsmAsync(checkOnly: true, cancel);

    private async Task AskHsmAsync(bool checkOnly, CancellationToken cancel)
    {
        await using var control = new ControlClient(Layout.ControlSocket(Hsm.Id));
        await control.RunJobAsync(new(Job.Name, JsonSerializer.SerializeToUtf8Bytes(Job, JobJson.Default.Job), checkOnly), cancel);
    }
}
