using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;

namespace Strongroom.Kms.Tests;

/// <summary>AWS's own .NET client, unchanged.</summary>
public sealed class DotNetClientTests(KmsWorld world)
{
    [Fact]
    public async Task Dotnet_SDK_encrypts_signs_paginates_and_recognises_the_errors()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var kms = new AmazonKeyManagementServiceClient(
            world.Admin.Id,
            world.Admin.Secret,
            new AmazonKeyManagementServiceConfig { ServiceURL = world.Url.ToString(), AuthenticationRegion = KmsWorld.Region }
        );
        var key = (
            await kms.CreateKeyAsync(new CreateKeyRequest { Description = "ü", Tags = [new Tag { TagKey = "team", TagValue = "red" }] }, cancel)
        ).KeyMetadata;
        Assert.Equal(("ü", KeyState.Enabled), (key.Description, key.KeyState));
        var context = new Dictionary<string, string> { ["tenant"] = "blue" };
        var made = await kms.GenerateDataKeyAsync(
            new GenerateDataKeyRequest
            {
                KeyId = key.KeyId,
                KeySpec = DataKeySpec.AES_256,
                EncryptionContext = context,
            },
            cancel
        );
        var opened = await kms.DecryptAsync(new DecryptRequest { CiphertextBlob = made.CiphertextBlob, EncryptionContext = context }, cancel);
        Assert.Equal(made.Plaintext.ToArray(), opened.Plaintext.ToArray());

        var signer = (await kms.CreateKeyAsync(new CreateKeyRequest { KeySpec = KeySpec.ECC_NIST_P256, KeyUsage = KeyUsageType.SIGN_VERIFY }, cancel))
            .KeyMetadata
            .KeyId;
        var signature = (
            await kms.SignAsync(
                new SignRequest
                {
                    KeyId = signer,
                    Message = new MemoryStream("hi"u8.ToArray()),
                    SigningAlgorithm = SigningAlgorithmSpec.ECDSA_SHA_256,
                },
                cancel
            )
        ).Signature;
        Assert.True(
            (
                await kms.VerifyAsync(
                    new VerifyRequest
                    {
                        KeyId = signer,
                        Message = new MemoryStream("hi"u8.ToArray()),
                        Signature = signature,
                        SigningAlgorithm = SigningAlgorithmSpec.ECDSA_SHA_256,
                    },
                    cancel
                )
            ).SignatureValid
        );

        var found = new List<string>();
        await foreach (var entry in kms.Paginators.ListKeys(new ListKeysRequest { Limit = 2 }).Keys.WithCancellation(cancel))
        {
            found.Add(entry.KeyId);
        }

        Assert.Contains(key.KeyId, found);
        Assert.Contains(signer, found);
        await kms.DisableKeyAsync(key.KeyId, cancel);
        await Assert.ThrowsAsync<DisabledException>(() =>
            kms.DecryptAsync(new DecryptRequest { CiphertextBlob = made.CiphertextBlob, EncryptionContext = context }, cancel)
        );
        await Assert.ThrowsAsync<NotFoundException>(() => kms.DescribeKeyAsync(Guid.NewGuid().ToString(), cancel));
    }
}
