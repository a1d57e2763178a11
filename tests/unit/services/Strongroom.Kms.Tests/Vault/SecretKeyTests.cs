using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Kms.Databases;

namespace Strongroom.Kms.Tests.Vault;

/// <summary>The KMS key of a secret. Each test has its own KMS, because a fault of any secret is reported.</summary>
[SystemTest(Needs.Processes)]
public sealed class SecretKeyTests : IAsyncLifetime
{
    private const string Refused = "KMSInvalidStateException";

    private readonly VaultWorld _vault = new() { Kms = { StoresDeployment = true } };

    private KmsWorld World => _vault.Kms;

    private VaultSecret Secret => _vault.Records.Read().All(VaultSecret.Kind).Single();

    public ValueTask InitializeAsync() => _vault.InitializeAsync();

    public ValueTask DisposeAsync() => _vault.DisposeAsync();

    [Fact]
    public async Task Key_is_kept_and_checked_until_the_secret_is_retired_even_if_its_alias_moves()
    {
        await ExpectReadableAsync(true);
        var other = await MoveAliasAsync("AWS_KMS");
        Assert.Equal(_vault.Key, SecretKeyUse.Of(Secret)!.KeyId);
        await ExpectAsync(Refused, "ScheduleKeyDeletion", _vault.Key);
        await ExpectAsync("OK", "ScheduleKeyDeletion", other);
        foreach (var context in (string[])["db/1", "db/2"])
        {
            var policy = $$"""
                {"Statement":[{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"},
                {"Effect":"Deny","Principal":"*","Action":"kms:Decrypt","Resource":"*","Condition":{"StringEquals":{"kms:EncryptionContext:vault:secret":"{{context}}"} } }]}
                """;
            _ = (await World.CallAsync("PutKeyPolicy", new() { ["KeyId"] = _vault.Key, ["Policy"] = policy })).Ok;
            await ExpectReadableAsync(context != "db/1");
        }

        await ExpectAsync("OK", "DisableKey", _vault.Key);
        await ExpectReadableAsync(false);
        var retired = Secret with { Mount = VaultSecret.RetiredMount };
        _vault.Records.Change(all => all.WithOnly(VaultSecret.Kind, [retired]));
        await ExpectAsync("OK", "ScheduleKeyDeletion", _vault.Key);
        Assert.Null(World.Kms.FindTroubleOfSecrets(null));

        // An older server can leave the key of a secret pending deletion.
        _vault.Records.Change(all => all.WithOnly(VaultSecret.Kind, [retired with { Mount = "db" }]));
        await World.Kms.DoDueAsync(TestContext.Current.CancellationToken);
        await ExpectAsync("OK", "EnableKey", _vault.Key);
        await ExpectReadableAsync(true);
    }

    [Fact]
    public async Task Read_generates_no_data_key_for_a_secret_that_lacks_one()
    {
        var keyless = Secret with { Ciphertext = null };
        _vault.Records.Change(all => all.With(VaultSecret.Kind, keyless));

        await ExpectReadableAsync(false);

        Assert.Equal(keyless, Secret);
        _vault.Records.Change(all => all.WithOnly(VaultSecret.Kind, [keyless with { Mount = VaultSecret.RetiredMount }]));
        Assert.Null(World.Kms.FindTroubleOfSecrets(null));
    }

    [Fact]
    public async Task Tokens_are_checked_only_after_the_first_read()
    {
        await ExpectReadableAsync(true);
        var unread = Secret with { IsUnread = true };
        _vault.Records.Change(all => all.With(VaultSecret.Kind, unread));
        await ExpectReadableAsync(true);
        Assert.False(Secret.IsUnread);

        _vault.Records.Change(all => all.With(VaultSecret.Kind, unread));
        const string Policy = """
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"},
            {"Effect":"Deny","Principal":"*","Action":"kms:Decrypt","Resource":"*"}]}
            """;
        _ = (await World.CallAsync("PutKeyPolicy", new() { ["KeyId"] = _vault.Key, ["Policy"] = Policy })).Ok;

        Assert.NotEqual(200, (await _vault.AskAsync("GET", "db/data/1")).Status);
        var identities = new IdentityStore(World.Folder);
        Assert.Null(World.Kms.FindTroubleOfSecrets(new(identities, World.Kms, TimeProvider.System)));
    }

    [Fact]
    public async Task Imported_material_can_be_renewed_but_not_deleted_or_made_to_expire()
    {
        var key = await MoveAliasAsync("EXTERNAL");
        Assert.Equal("OK", await ImportAsync(key, expires: true));
        await _vault.StoreSecretAsync();
        await ExpectReadableAsync(true);
        await ExpectAsync(Refused, "DeleteImportedKeyMaterial", key);
        Assert.Equal("OK", await ImportAsync(key, expires: true));
        World.PassUntil(TimeSpan.FromHours(3));
        await ExpectReadableAsync(false);
        Assert.Equal("OK", await ImportAsync(key, expires: true));
        Assert.Equal("OK", await ImportAsync(key, expires: false));
        Assert.Equal(Refused, await ImportAsync(key, expires: true));
        await ExpectReadableAsync(true);
    }

    private async Task ExpectAsync(string result, string operation, string key) =>
        Assert.Equal(result, (await World.CallAsync(operation, new() { ["KeyId"] = key })).Result);

    // The check must agree with a real read.
    private async Task ExpectReadableAsync(bool isReadable)
    {
        Assert.Equal(isReadable, (await _vault.AskAsync("GET", "db/data/1")).Status == 200);
        Assert.Equal(isReadable, World.Kms.FindTroubleOfSecrets(new(new IdentityStore(World.Folder), World.Kms, TimeProvider.System)) is null);
    }

    private async Task<string> MoveAliasAsync(string origin)
    {
        var key = await World.KeyAsync(more: new() { ["Origin"] = origin });
        _ = (await World.CallAsync("UpdateAlias", new() { ["AliasName"] = "alias/store", ["TargetKeyId"] = key })).Ok;
        return key;
    }

    private async Task<string> ImportAsync(string key, bool expires)
    {
        var parameters = (await World.CallAsync("GetParametersForImport", await KeyRequests.MakeAsync(World, "GetParametersForImport", key))).Ok;
        using var wrapping = RSA.Create();
        wrapping.ImportSubjectPublicKeyInfo(Convert.FromBase64String((string)parameters["PublicKey"]!), out _);
        var request = new JsonObject
        {
            ["KeyId"] = key,
            ["ImportToken"] = (string)parameters["ImportToken"]!,
            ["EncryptedKeyMaterial"] = Convert.ToBase64String(wrapping.Encrypt(SHA256.HashData("material"u8), RSAEncryptionPadding.OaepSHA256)),
            ["ExpirationModel"] = expires ? "KEY_MATERIAL_EXPIRES" : "KEY_MATERIAL_DOES_NOT_EXPIRE",
            ["ValidTo"] = expires ? World.Clock.Now.AddHours(1).ToUnixTimeSeconds() : null,
        };
        return (await World.CallAsync("ImportKeyMaterial", request)).Result;
    }
}
