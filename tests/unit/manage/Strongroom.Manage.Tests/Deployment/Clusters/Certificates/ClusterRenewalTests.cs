using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines.Joining;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Certificates;

public sealed class ClusterRenewalTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ClusterRenewal Renewal => new(_hsms.Layout, _hsms.Cluster);

    [Fact]
    public void Renewal_takes_the_named_hsm_or_all_that_have_joined()
    {
        var joined = _hsms.Add().Deployed;
        var blank = _hsms.Folder.AddHsm();

        Assert.Equal(joined.Hsm, Assert.Single(Renewal.FindHsms(null)).Hsm);
        Assert.Equal(blank.Hsm, Assert.Single(Renewal.FindHsms(blank.Hsm)).Hsm);
        Assert.Contains($"has no {ScriptedHsms.Remote}", Assert.Throws<RefusalException>(() => Renewal.FindHsms(ScriptedHsms.Remote)).Message);
    }

    [Fact]
    public async Task Request_comes_from_an_hsm_that_serves_and_a_foreign_etcd_is_not_renewed()
    {
        _hsms.Add().Enter(HsmState.Sealed);
        var serving = _hsms.Add();
        var early = await Assert.ThrowsAsync<RefusalException>(() => Renewal.RequestAsync(Cancel));
        var foreign = await Assert.ThrowsAsync<RefusalException>(() => Renewal.RenewEtcdAsync(_hsms.Folder, new TestClock(), Cancel));
        await File.WriteAllTextAsync(Path.Combine(_hsms.Layout.Hsm(serving.Deployed.Id), "cluster.csr"), "request", Cancel);

        Assert.Equal("request", await Renewal.RequestAsync(Cancel));
        Assert.StartsWith($"{serving.Name} does not have the key", early.Message);
        Assert.StartsWith("`up` runs no etcd", foreign.Message);
    }

    [Fact]
    public async Task Identity_is_sent_with_its_roots_which_are_then_copied_to_the_hsm()
    {
        _hsms.Add();
        var hsm = _hsms.Add();
        var now = DateTimeOffset.UtcNow;
        var roots = new CeremonyRoots(_hsms.Layout.Ceremony);
        roots.Create("Example", [], now);
        RenewIdentityRequest sent = default;
        hsm.On((GetIdentityRequestsRequest _) => new GetIdentityRequestsReply(Applicant.SigningRequestOn(ECCurve.NamedCurves.nistP256)));
        hsm.On<RenewIdentityRequest, RenewIdentityReply>(request =>
        {
            sent = request;
            return new();
        });

        await Renewal.RenewIdentityAsync(hsm.Deployed, roots, default, now, Cancel);

        Assert.Equal((roots.Certificate(RootKind.Owner), roots.Certificate(RootKind.Manufacturer)), (sent.OwnerRoot, sent.ManufacturerRoot));
        Assert.True(HsmCertificates.IsIssuer(sent.OwnerRoot, sent.Owner));
        Assert.True(HsmCertificates.IsIssuer(sent.ManufacturerRoot, sent.Manufacturer));
        Assert.Equal(sent.OwnerRoot, await File.ReadAllTextAsync(Path.Combine(_hsms.Layout.Hsm(hsm.Deployed.Id), "owner-root.crt"), Cancel));
    }

    [Fact]
    public async Task Client_authority_is_renewed_by_an_hsm_that_serves()
    {
        _hsms.Add().Enter(HsmState.Sealed);
        var serving = _hsms.Add();
        serving.On<RenewTrustAnchorRequest, RenewTrustAnchorReply>(request => new(request.Replaces + 1));
        Assert.Equal(5UL, await Renewal.RenewClientAuthorityAsync("pem", 4, [], Cancel));
    }

    [Fact]
    public async Task Hsm_gets_the_authority_and_the_passwords_and_its_refusal_is_passed_on()
    {
        var hsm = _hsms.Add();
        hsm.On<RenewTrustAnchorRequest, RenewTrustAnchorReply>(request =>
            throw new HsmRefusedException("", Ckr.PinIncorrect, $"{request.Certificates} {request.Words.Length}")
        );

        var refused = await Assert.ThrowsAsync<HsmRefusedException>(() =>
            Renewal.RenewClientAuthorityAsync("pem", 0, [new("alice", default, default)], Cancel)
        );

        Assert.Equal("pem 1", refused.Cause);
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
