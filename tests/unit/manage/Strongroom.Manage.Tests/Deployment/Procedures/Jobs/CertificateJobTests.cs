using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class CertificateJobTests : EmptyDeployment
{
    [Theory]
    [InlineData(false, "Reload")]
    [InlineData(true, "")]
    public async Task Endpoint_gets_and_loads_a_new_certificate_unless_another_ca_has_signed_it(bool isInstalled, string requests)
    {
        var files = new EndpointFiles(Layout);
        new EndpointSetup(Layout, TimeProvider.System).Run(IPAddress.Loopback);
        if (isInstalled)
        {
            Put(files.InstalledAuthority, files.ReadAuthority());
        }

        var before = files.ReadCertificate();
        ConcurrentQueue<(SupervisorVerb Verb, string Certificate)> asked = [];
        using var stop = new CancellationTokenSource();
        using var supervisor = new SupervisorSocket(Layout.SupervisorSocket, AnswerAsync, NullLogger.Instance);
        var serving = supervisor.ServeAsync(stop.Token);

        await RenewEndpointAsync();

        await stop.CancelAsync();
        await serving;
        Assert.Equal(isInstalled, before == files.ReadCertificate());
        Assert.Equal(requests, string.Join(' ', asked.Select(request => request.Verb)));
        Assert.DoesNotContain(asked, request => request.Certificate == before);

        Task<ChildReport[]> AnswerAsync(SupervisorVerb verb, CancellationToken cancel)
        {
            asked.Enqueue((verb, files.ReadCertificate()));
            return Task.FromResult<ChildReport[]>([]);
        }
    }

    [Fact]
    public async Task Renewal_needs_the_supervisor_only_when_there_is_an_endpoint()
    {
        await RenewEndpointAsync();
        Assert.False(new EndpointFiles(Layout).Exist);
        new EndpointSetup(Layout, TimeProvider.System).Run(IPAddress.Loopback);

        var refusal = await Assert.ThrowsAsync<RefusalException>(RenewEndpointAsync);

        Assert.Contains("does not answer", refusal.Message, StringComparison.Ordinal);
    }

    // This step does not read the job.
    private Task RenewEndpointAsync() =>
        CertificateJob
            .Install(new(Layout, Deployed, First, null!, new RecordedHsmCommands(), ProgressReport.Ignored))
            .Single(step => step.Name == "renew the endpoint's certificate")
            .Run(Cancel);
}
