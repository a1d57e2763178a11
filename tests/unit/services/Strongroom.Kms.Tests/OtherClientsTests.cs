using Strongroom.OtherClients;

namespace Strongroom.Kms.Tests;

/// <summary>AWS's JavaScript client, its Encryption SDK, and what MongoDB's drivers use. Each signs in its own way.</summary>
[SystemTest(Needs.Clients)]
public sealed class OtherClientsTests(KmsWorld world)
{
    [Fact]
    public void JavaScript_client_derives_shared_secrets_and_rotates_keys() => Assert.Equal("kms ok\n", ClientScripts.Run(world.Admin, world.Url, "kms.mjs"));

    [Fact]
    public async Task The_Encryption_SDK_encrypts_under_a_KMS_key() =>
        Assert.Equal("encryption sdk ok\n", ClientScripts.Run(world.Admin, world.Url, "encryption-sdk.mjs", world.Arn(await world.KeyAsync())));

    [Fact]
    public async Task MongoDB_library_encrypts_fields_under_a_KMS_key() =>
        Assert.Equal(
            "mongocrypt ok\n",
            ClientScripts.Run(world.Admin, world.Url, "mongocrypt.py", world.Url.Authority, KmsWorld.Region, world.Arn(await world.KeyAsync()))
        );
}
