using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Serving;
using Strongroom.CloudHsmApi;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.ServiceHost;

/// <summary>The CloudHSM API at the endpoint. The endpoint authorises and logs each call, and the control plane carries it out.</summary>
internal sealed class ForwardedClusterApi(ControlPlaneClient control, Func<Trouble?> findOutage) : IAwsApi
{
    public ServiceModel Model => ServiceModel.CloudHsm;

    public IReadOnlyList<string> ResourcesOf(AwsCall call) => NamedResources.Of(call);

    public string NameOfError(string code) => CloudHsmService.CloudHsmErrorName(code);

    public void AddConditions(AwsCall call)
    {
        foreach (var (key, values) in control.Ask(ControlRequests.ReadClusterConditions, ForwardedCall.Of(call)))
        {
            call.Rights.Context[key] = values;
        }
    }

    public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) =>
        control.AskAsync(ControlRequests.CallClusterApi, ForwardedCall.Of(call), cancel);

    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel) => findOutage() ?? await control.AskAsync(ControlRequests.CheckClusterApi, cancel);
}
