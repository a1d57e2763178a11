using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Strongroom.Store.Etcd;
using Strongroom.Store.Etcd.Protocol;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>The answers are scripted, so no connection is opened.</summary>
public sealed class EtcdMembersTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("strongroom-members-").FullName;
    private readonly EtcdMembers _members;

    public EtcdMembersTests()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(70)
        );
        var file = Path.Combine(_folder, "client.pem");
        File.WriteAllLines(file, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        _members = new(EtcdLocation.Parse($"etcd://127.0.0.1:1,127.0.0.1:2,127.0.0.1:3/cluster-abc?ca={file}&cert={file}&key={file}"), TimeProvider.System);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _members.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(10L)]
    [InlineData(9L, 10L)]
    [InlineData(9L, 9L, 11L)]
    public async Task Read_skips_stale_answers_until_a_current_one_arrives(params long[] revisions)
    {
        await _members.ReadAsync(Answers(10), Cancel);
        Assert.Equal(revisions[^1], (await _members.ReadAsync(Answers(revisions), Cancel)).Header.Revision);
        Assert.Equal(12, (await _members.ReadAsync(Answers(9, 12), Cancel)).Header.Revision);
    }

    [Fact]
    public async Task Three_old_answers_are_a_rollback_even_after_the_revision_has_grown_again()
    {
        await _members.ReadAsync(Answers(10), Cancel);
        var damage = await Assert.ThrowsAsync<StoreDamagedException>(() => _members.ReadAsync(Answers(7, 8, 9), Cancel));
        Assert.Contains("it is at revision 9, after it had reached 10", damage.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreDamagedException>(() => _members.ReadAsync(Answers(11), Cancel));
    }

    [Fact]
    public async Task Write_with_an_old_answer_is_a_rollback_and_is_not_repeated()
    {
        await _members.ReadAsync(Answers(10), Cancel);
        await Assert.ThrowsAsync<StoreDamagedException>(() => _members.WriteAsync(Answers(9, 11), Cancel));
    }

    [Theory]
    [InlineData(StatusCode.Unavailable)]
    [InlineData(StatusCode.FailedPrecondition)]
    public async Task Write_that_a_learner_refuses_is_sent_again(StatusCode code)
    {
        var calls = 0;
        var written = await _members.WriteAsync(
            (records, options) => ++calls == 1 ? throw new RpcException(new(code, "etcdserver: rpc not supported for learner")) : Answers(10)(records, options),
            Cancel
        );
        Assert.Equal(10, written?.Header.Revision);
    }

    private static EtcdMembers.Call<RangeResponse> Answers(params long[] revisions)
    {
        var left = new Queue<long>(revisions);
        return (_, _) =>
            new(
                Task.FromResult(
                    new RangeResponse
                    {
                        Header = new() { ClusterId = 1, Revision = left.Dequeue() },
                    }
                ),
                Task.FromResult(new Metadata()),
                () => Status.DefaultSuccess,
                () => [],
                () => { }
            );
    }
}
