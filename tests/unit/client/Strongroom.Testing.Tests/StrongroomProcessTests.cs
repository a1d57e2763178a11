using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;
using Strongroom.Client;

namespace Strongroom.Testing.Tests;

public sealed class StrongroomProcessTests
{
    private static readonly string Seed = Path.Combine(Repository.Folder, "examples", "tests", "seed.json");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Reset_keeps_only_the_seed_and_its_ciphertexts()
    {
        await using var strongroom = await StrongroomProcess.StartAsync(["--seed", Seed], cancel: Cancel);
        using var kms = Connect(strongroom, "test", "test");
        var encrypted = await kms.EncryptAsync(new() { KeyId = "alias/payments", Plaintext = new MemoryStream([42]) }, Cancel);
        var id = Guid.NewGuid().ToString();
        Assert.Equal(id, (await kms.CreateKeyAsync(new() { Tags = [new() { TagKey = "_custom_id_", TagValue = id }] }, Cancel)).KeyMetadata.KeyId);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => strongroom.Server.ResetAsync(Cancel)));

        await Assert.ThrowsAsync<NotFoundException>(() => kms.DescribeKeyAsync(id, Cancel));
        Assert.Equal([42], (await kms.DecryptAsync(new() { CiphertextBlob = encrypted.CiphertextBlob }, Cancel)).Plaintext.ToArray());
        var folder = strongroom.Variables["STRONGROOM_DIR"];
        await using (
            var hsm = new HsmClient(HsmClientOptions.FromFile(await strongroom.Server.SaveHsmConfigurationAsync(Path.Combine(folder, "saved"), Cancel)))
        )
        {
            Assert.Contains(await hsm.ListUsersAsync(Cancel), user => user.Name == "crypto_user");
        }

        await strongroom.DisposeAsync();
        Assert.False(Directory.Exists(folder));
    }

    [Fact]
    public async Task Known_access_key_is_checked_with_its_signature_and_its_policy()
    {
        await using var strongroom = await StrongroomProcess.StartAsync(cancel: Cancel);
        var user = await strongroom.Server.PutUserAsync("app", """{"Statement":{"Effect":"Allow","Action":"kms:CreateKey","Resource":"*"}}""", Cancel);
        Assert.Equal("InvalidSignatureException", await CreateAsync("wrong"));
        Assert.Null(await CreateAsync(user.SecretAccessKey));
        Assert.Equal("UnrecognizedClientException", await CreateAsync(user.SecretAccessKey, quote: "'"));
        await Assert.ThrowsAsync<HttpRequestException>(() => strongroom.Server.PutUserAsync("app", "{", Cancel));
        await strongroom.Server.PutUserAsync("app", cancel: Cancel);
        Assert.Equal("AccessDeniedException", await CreateAsync(user.SecretAccessKey));
        await strongroom.Server.ResetAsync(Cancel);
        Assert.Equal("UnrecognizedClientException", await CreateAsync(user.SecretAccessKey));

        async Task<string?> CreateAsync(string secret, string quote = "")
        {
            using var kms = Connect(strongroom, quote + user.AccessKeyId + quote, secret);
            return ((AmazonKeyManagementServiceException?)await Record.ExceptionAsync(() => kms.CreateKeyAsync(new(), Cancel)))?.ErrorCode;
        }
    }

    [Theory]
    [InlineData("--account", "12", "12 digits")]
    [InlineData("--region", "moon", "not the name of a region")]
    [InlineData("--pin", "123", "USER:PASSWORD")]
    [InlineData("--token-label", "a label that has more than 32 bytes", "at most 32")]
    [InlineData("--endpoints", "s3", "all or own")]
    [InlineData("--pin", "two words:password", "name")]
    [InlineData("--port", "65536", "0 to 65535")]
    [InlineData("--address", "localhost", "not an IP address")]
    [InlineData("--seed", "missing.json", "missing.json")]
    [InlineData("--dir", "", "--dir is empty")]
    [InlineData("--prot", "1", "unknown option or word --prot")]
    public async Task Start_names_a_wrong_option(string option, string value, string cause)
    {
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => StrongroomProcess.StartAsync([option, value], cancel: Cancel));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    private static AmazonKeyManagementServiceClient Connect(StrongroomProcess strongroom, string id, string secret) =>
        new(id, secret, new AmazonKeyManagementServiceConfig { ServiceURL = strongroom.Server.Endpoint.AbsoluteUri, MaxErrorRetry = 0 });
}
