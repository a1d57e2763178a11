using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class CertificateJobTests : EmptyDeployment
{
    [Theory]
    [InlineData(false, "Reload")]
    [InlineData(true, "")]
    public async Task Endpoint_gets_and_loads_a_new_certificate_unless_another_ca_has_signed_it(bool isInstalled, string requests)
    {
        var files = new EndpointFiles(Layout);
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Renewal_warns_only_of_an_endpoint_certificate_from_another_ca(bool isInstalled)
    {
        await using var site = new ScriptedHsms();
        var name = site.Add().Name;
        new EndpointSetup(site.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var files = new EndpointFiles(site.Layout);
        if (isInstalled)
        {
            await File.WriteAllTextAsync(files.InstalledAuthority, files.ReadAuthority(), Cancel);
        }

        var run = new JobRun(site.Layout, site.Cluster, new RecordedHsmCommands(), site.Folder);
        var arguments = $$"""{"with_cluster":false,"hsms":["{{name}}"]}""";
        var job = run.Records.Open(new(JobNames.Certificates, "id", name, arguments));
        Assert.True(run.Records.TryWrite(job, new(job.Name, name, job.Id) { State = PartState.Finished }));

        await new CertificateJob(run, withCluster: false).RunAsync(Cancel);

        Assert.Contains($"the HSMs of {site.Cluster.Cluster} and the endpoints with the built-in CA", site.Printed);
        Assert.Equal(isInstalled, site.Printed.Contains("so it is not renewed", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Renewal_says_when_the_cluster_keeps_a_certificate_that_ends_later(int presentDays, bool isKept)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await using var site = new ScriptedHsms();
        var hsm = site.Add();
        hsm.On((GetCertificatesRequest _) => new GetCertificatesReply("", "", "", "", "", "") { ClusterCertificate = Issue(presentDays) });
        var run = new JobRun(site.Layout, site.Cluster, new RecordedHsmCommands(), site.Folder);
        var arguments = $$"""{"with_cluster":true,"hsms":["{{hsm.Name}}"],"cluster":{{JsonValue.Create(Issue(1)).ToJsonString()}} }""";
        var job = run.Records.Open(new(JobNames.Certificates, "id", hsm.Name, arguments));
        Assert.True(run.Records.TryWrite(job, new(job.Name, hsm.Name, job.Id) { State = PartState.Finished }));

        await new CertificateJob(run, withCluster: true).RunAsync(Cancel);

        Assert.Equal(isKept, site.Printed.Contains("The certificate of the cluster was not replaced", StringComparison.Ordinal));
        Assert.Equal(!isKept, site.Printed.Contains("the cluster and the endpoints", StringComparison.Ordinal));

        string Issue(int days)
        {
            var request = new CertificateRequest("CN=cluster", key, HashAlgorithmName.SHA256);
            using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(days));
            return certificate.ExportCertificatePem();
        }
    }

    [Fact]
    public async Task Renewal_needs_the_supervisor_only_when_there_is_an_endpoint()
    {
        await RenewEndpointAsync();
        Assert.False(new EndpointFiles(Layout).Exist);
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);

        var refusal = await Assert.ThrowsAsync<RefusalException>(RenewEndpointAsync);

        Assert.Contains("does not answer", refusal.Message, StringComparison.Ordinal);
    }

    // This step does not read the job.
    private Task RenewEndpointAsync() =>
        CertificateJob
            .ListInstallSteps(new(Layout, Deployed, First, null!, new RecordedHsmCommands(), ProgressReport.Ignored))
            .Single(step => step.Name == "renew the endpoint's certificate")
            .Run(Cancel);
}
