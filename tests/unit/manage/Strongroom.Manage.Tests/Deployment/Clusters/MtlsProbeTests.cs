using Strongroom.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class MtlsProbeTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "requires a client certificate")]
    [InlineData(true, "refuses the client certificate")]
    public async Task Refusal_says_whether_the_certificate_is_missing_or_wrong(bool hasCertificate, string cause)
    {
        await using var hsm = new MtlsRefuser();

        var refusal = await MtlsProbe.FindRefusalAsync(hsm.Options with { ClientCertificate = hasCertificate ? MtlsRefuser.Context : null }, Cancel);

        Assert.StartsWith($"{MachineFolder.ClusterName} {cause}", refusal);
    }

    [Fact]
    public async Task Other_failures_and_an_answer_are_not_refusals()
    {
        await using var site = new ScriptedServingHsm();
        var options = MtlsRefuser.OptionsFor(site.EndPoint, ScriptedServingHsm.Key);

        Assert.Null(await MtlsProbe.FindRefusalAsync(options, Cancel));
        Assert.Null(await MtlsProbe.FindRefusalAsync(options with { ClusterId = "cluster-zzzzzzzzzzz" }, Cancel));

        site.Hsm.On((ListTrustAnchorsRequest _) => new ListTrustAnchorsReply([]));
        Assert.Null(await MtlsProbe.FindRefusalAsync(options, Cancel));
    }
}
