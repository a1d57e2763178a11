// Needs the packages xunit.v3, AWSSDK.KeyManagementService and Strongroom.Testing, and the program strongroom on PATH.
using Amazon.KeyManagementService;
using Strongroom.Testing;

namespace Example;

public sealed class KmsTests
{
    [Fact]
    public async Task Old_ciphertext_decrypts_after_a_rotation()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var strongroom = await StrongroomProcess.StartAsync(cancel: cancel);
        var config = new AmazonKeyManagementServiceConfig { ServiceURL = strongroom.Server.Endpoint.AbsoluteUri };
        using var kms = new AmazonKeyManagementServiceClient("test", "test", config);
        var key = (await kms.CreateKeyAsync(new(), cancel)).KeyMetadata.KeyId;
        var encrypted = await kms.EncryptAsync(new() { KeyId = key, Plaintext = new MemoryStream([42]) }, cancel);

        await kms.EnableKeyRotationAsync(key, cancel);
        await strongroom.Server.AdvanceClockAsync(TimeSpan.FromDays(365), cancel);

        Assert.Single((await kms.ListKeyRotationsAsync(new() { KeyId = key }, cancel)).Rotations);
        Assert.Equal([42], (await kms.DecryptAsync(new() { CiphertextBlob = encrypted.CiphertextBlob }, cancel)).Plaintext.ToArray());
    }
}
