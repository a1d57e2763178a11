using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests;

public sealed class AsymmetricConnectionTests(KmsWorld world)
{
    [Theory]
    [InlineData("RSASSA_PSS_SHA_256")]
    [InlineData("RSAES_OAEP_SHA_256")]
    [InlineData("ECDSA_SHA_384")]
    [InlineData("ML_DSA_SHAKE_256")]
    public async Task Short_calls_do_not_wait_for_a_call_with_an_asymmetric_key(string algorithm)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var path = new NetworkPath(world.Hsm.EndPoint);
        await using var client = new HsmClient(
            world.Hsm.Options with
            {
                Hsms = [path.EndPoint],
                FollowCluster = false,
                Connections = 1,
                AsymmetricKmsConnections = 1,
            }
        );

        // The calls name no key, so the HSM's answer is a refusal.
        Task UseAsync(string name, CancellationToken until) =>
            client.CallAsync<UseKeyTokenRequest, UseKeyTokenReply>(new("", "", default, 0, name, false, default, default), until);

        await Assert.ThrowsAsync<HsmRefusedException>(() => UseAsync(algorithm, cancel));
        path.LoseAnswers(alsoOnNewConnections: false);
        using var giveUp = new CancellationTokenSource();
        var unanswered = UseAsync(algorithm, giveUp.Token);

        Assert.Equal([7], (await client.EchoAsync(new byte[] { 7 }, cancel)).ToArray());
        await Assert.ThrowsAsync<HsmRefusedException>(() => UseAsync("HMAC_SHA_256", cancel));
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => unanswered);
    }
}
