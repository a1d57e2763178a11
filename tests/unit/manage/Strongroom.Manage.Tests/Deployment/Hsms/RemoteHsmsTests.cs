using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Hsms;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class RemoteHsmsTests : IAsyncDisposable
{
    private readonly ScriptedServingHsm _site = new();

    public RemoteHsmsTests() => _site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply("", "", 0, "", false, "", "1.2.3"));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private RemoteHsms Others => new(MtlsRefuser.OptionsFor(_site.EndPoint, ScriptedServingHsm.Key));

    private HsmPlace Place => new(ScriptedHsms.Remote, $"{_site.EndPoint.Address}", _site.EndPoint.Port, "b");

    [Fact]
    public async Task Description_has_the_version_and_the_probe_of_each_listed_hsm_of_another_machine()
    {
        var local = new HashSet<string> { _site.Hsm.Name };
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Others.DescribeAsync(local, Cancel));
        Assert.Contains("does not say which HSMs it has", refusal.Message);
        _site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([new(_site.Hsm.Name, Place.Address, 2223, "a"), new(Place.Hsm, Place.Address, 2223, "b")]));
        _site.Hsm.On((ProbeRequest _) => new ProbeReply("no key", (ulong)DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeSeconds(), "set"));

        var found = Assert.Single(await Others.DescribeAsync(local, Cancel));

        Assert.Equal(
            new HsmDescription(Place.Hsm, CloudHsmState.Active, "", Place.Address, "b") { Version = "1.2.3" },
            found with
            {
                Probe = null,
                RootOfTrust = null,
            }
        );
        Assert.Equal(new HsmProbe(MachineFolder.ClusterName, "no key", ShareSet: "set"), found.Probe! with { ClockOffset = default });
        Assert.InRange(found.Probe!.ClockOffset.TotalMinutes, 55, 61);
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, 1, true)]
    [InlineData(HttpStatusCode.OK, 0, false)]
    [InlineData(HttpStatusCode.Forbidden, 1, false)]
    public async Task Hsm_that_does_not_serve_is_sealed_only_if_its_metrics_say_so(HttpStatusCode status, int value, bool isSealed)
    {
        _site.Hsm.Refuse(Function.GetClusterInfo, Ckr.FunctionRejected, "the cause");
        await using var metrics = WebServer.Create(
            new IPEndPoint(_site.EndPoint.Address, HsmAddress.MetricsPort),
            null,
            context =>
            {
                context.Response.StatusCode = context.Request.Path.Value == "/metrics" ? (int)status : 404;
                return context.Response.WriteAsync($"# TYPE\nstrongroom_sealed {value}\n", context.RequestAborted);
            },
            NullLoggerFactory.Instance
        );
        await metrics.StartAsync(Cancel);
        HsmPlace[] places = [Place];

        // On a busy machine, the metrics can miss their time limit.
        var found = Assert.Single(await Waiting.ForAsync(() => Others.DescribeAsync(places, Cancel), all => all[0].IsSealed || !isSealed));

        Assert.Equal(new HsmDescription(Place.Hsm, CloudHsmState.Degraded, "", Place.Address, "b") { IsSealed = isSealed }, found with { Cause = "" });
        Assert.Contains(isSealed ? HsmDescription.Sealed : "the cause", found.Cause);
    }

    [Fact]
    public async Task Probe_names_the_failure()
    {
        Assert.True(await Others.AnswersAsync(Place, Cancel));

        _site.Hsm.Refuse(Function.Probe, Ckr.FunctionRejected, "the cause");
        Assert.Equal(new HsmProbe(MachineFolder.ClusterName, "the cause"), await Others.ProbeAsync(_site.EndPoint, Cancel));

        var strangers = new RemoteHsms(MtlsRefuser.OptionsFor(_site.EndPoint, ScriptedServingHsm.Key) with { ClusterId = "cluster-zzzzzzzzzzz" });
        Assert.Contains("belongs to", (await strangers.ProbeAsync(_site.EndPoint, Cancel))!.Failure);
        Assert.False(await strangers.AnswersAsync(Place, Cancel));
    }

    [Fact]
    public async Task Hsm_that_refuses_the_client_certificate_answers_but_has_no_probe()
    {
        await using var hsm = new MtlsRefuser();
        var others = new RemoteHsms(hsm.Options with { Hsms = [_site.EndPoint] });

        Assert.True(await others.AnswersAsync(new(Place.Hsm, $"{hsm.EndPoint.Address}", hsm.EndPoint.Port, "b"), Cancel));
        Assert.Null(await others.ProbeAsync(hsm.EndPoint, Cancel));
    }

    [Fact]
    public async Task Description_comes_from_the_named_hsm_and_not_from_another_of_the_cluster()
    {
        await using var other = new MtlsRefuser();
        var others = new RemoteHsms(MtlsRefuser.OptionsFor(other.EndPoint, ScriptedServingHsm.Key));
        HsmPlace[] places = [Place];

        Assert.Equal("1.2.3", Assert.Single(await others.DescribeAsync(places, Cancel)).Version);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();
}
