using System.Net;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.KmipServing;

namespace Strongroom.Manage.Tests.Deployment.Servers;

/// <summary>What stays in a client's folder when the KMS does not register its certificate.</summary>
public sealed class KmipEnrolmentTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;

    public KmipEnrolmentTests()
    {
        _layout = new Layout(_folder.Path);
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var records = new EndpointFiles(_layout).Records;
        records.Change(all =>
            all.With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Kmip, records.Machine, KmipSetup.DefaultPort) { Key = KmipSetup.DefaultKey })
        );
    }

    private KmipClientFolder Client => new(Path.Combine(_folder.Path, "node"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("NotFoundException")]
    [InlineData("ValidationException")]
    public async Task Bad_value_leaves_no_folder(string code)
    {
        await FailAsync(code);

        Assert.False(Directory.Exists(Client.Root));
    }

    [Theory]
    [InlineData("AccessDeniedException")]
    [InlineData("KMSInternalException")]
    public async Task Key_stays_when_it_may_be_approved_or_registered(string code)
    {
        await FailAsync(code);
        var key = await File.ReadAllTextAsync(Client.Key, TestContext.Current.CancellationToken);
        File.Delete(Client.Certificate);

        await FailAsync("NotFoundException");

        Assert.Equal(key, await File.ReadAllTextAsync(Client.Key, TestContext.Current.CancellationToken));
        Assert.True(Client.IsPending && File.Exists(Client.Certificate) && File.Exists(Client.Authority));
    }

    [Fact]
    public async Task Bad_value_keeps_a_folder_that_existed()
    {
        Directory.CreateDirectory(Client.Root);

        await FailAsync("NotFoundException");

        Assert.Equal(".lock", Path.GetFileName(Assert.Single(Directory.GetFiles(Client.Root))));
    }

    private async Task FailAsync(string code)
    {
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            var isRefused = http.Request.Headers["X-Amz-Target"] == "TrentService.CreateKmipClient";
            http.Response.StatusCode = isRefused ? 400 : 200;
            return http.Response.WriteAsync(isRefused ? $$"""{"__type":"{{code}}"}""" : "{}", http.RequestAborted);
        });
        using var kms = new KmsConnection(new KmsAccess(server.Url, "xx-central-1", "id", "secret", null, null));
        var enrolment = new KmipEnrolment(_layout, kms, "node", TimeProvider.System) { Folder = Client.Root };

        var refused = await Assert.ThrowsAsync<KmsClientException>(() =>
            enrolment.CreateAsync(EndpointFiles.Administrator, scope: null, key: null, TestContext.Current.CancellationToken)
        );
        Assert.Equal(code, refused.Code);
    }
}
