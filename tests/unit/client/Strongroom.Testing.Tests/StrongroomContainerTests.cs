using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;

namespace Strongroom.Testing.Tests;

/// <summary>The suite "container" runs this class, with an engine that has the image.</summary>
public sealed class StrongroomContainerTests
{
    [Fact]
    public async Task Container_serves_its_seed_and_forgets_other_keys_at_a_reset()
    {
        var (image, cancel) = (Environment.GetEnvironmentVariable("STRONGROOM_IMAGE"), TestContext.Current.CancellationToken);
        Assert.SkipWhen(image is null, "It needs a container engine. Run: ./test container");
        await using var container = new StrongroomBuilder(image)
            .WithSeed(Path.Combine(Repository.Folder, "examples", "tests", "seed.json"))
            .WithImagePullPolicy(_ => false)
            .Build();
        await container.StartAsync(cancel);
        using var kms = new AmazonKeyManagementServiceClient(
            "test",
            "test",
            new AmazonKeyManagementServiceConfig { ServiceURL = container.GetConnectionString(), AuthenticationRegion = "us-east-1" }
        );
        var encrypted = await kms.EncryptAsync(new() { KeyId = "alias/payments", Plaintext = new MemoryStream([42]) }, cancel);
        var other = await kms.CreateKeyAsync(new(), cancel);

        await container.Server.ResetAsync(cancel);

        await Assert.ThrowsAsync<NotFoundException>(() => kms.DescribeKeyAsync(other.KeyMetadata.KeyId, cancel));
        Assert.Equal([42], (await kms.DecryptAsync(new() { CiphertextBlob = encrypted.CiphertextBlob }, cancel)).Plaintext.ToArray());
    }
}
