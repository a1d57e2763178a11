using System.Security.Cryptography;
using Strongroom.Kmip;
using Strongroom.Kmip.Objects;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

/// <summary>Compares KMIP's row of the table in docs/security/fips.md with a KMS in FIPS mode.</summary>
[SystemTest(Needs.Processes)]
public sealed class KmipFipsTests(KmsWorld other)
{
    [Fact]
    public async Task Fips_mode_refuses_exactly_what_the_manual_lists()
    {
        await using var fips = new KmsWorld { Mode = "FIPS" };
        await fips.InitializeAsync();

        var refused = (await FindWorkingAsync(other)).Except(await FindWorkingAsync(fips));

        Assert.Equal(["Des3", "ChaCha20", "ChaCha20Poly1305", "own IV for Gcm", "exponent 3"], refused);
        Assert.Contains(
            "| KMIP, *strict* | generating triple DES and ChaCha20 keys, a GCM IV that the client chose, encryption and decryption with an RSA exponent below 65537 |",
            await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "docs/security/fips.md"), TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );
    }

    private static async Task<List<string>> FindWorkingAsync(KmsWorld world)
    {
        using var user = await KmipUser.CreateAsync(world);
        var (working, data) = (new List<string>(), Ttlv.Of(Data, new byte[16]));
        foreach (var algorithm in Enum.GetValues<Algorithm>())
        {
            await TryAsync($"{algorithm}", Operation.Create, NewKey()[0], Template(algorithm, algorithm == Algorithm.Des3 ? 168 : 256));
        }

        var key = await user.RegisterAsync(Active);
        foreach (var mode in Enum.GetValues<BlockMode>())
        {
            var (parameters, ivSize) = mode == BlockMode.Gcm ? (Mode(mode, Ttlv.Of(TagLength, 16)), 12) : (Mode(mode), 16);
            await TryAsync($"own IV for {mode}", Operation.Encrypt, key, parameters, data, Ttlv.Of(IvCounterNonce, new byte[ivSize]));
        }

        using var rsa = RSA.Create(new RSAParameters { Modulus = [.. Enumerable.Repeat((byte)0xA5, 256)], Exponent = [3] });
        var block = Ttlv.Of(KeyBlock, Ttlv.Of(KeyFormatType, KeyFormat.Pkcs1), Ttlv.Of(KeyValue, Ttlv.Of(KeyMaterial, rsa.ExportRSAPublicKey())));
        var weak = await user.AskAsync(
            Operation.Register,
            Ttlv.Of(KmipTag.ObjectType, Strongroom.Kmip.ObjectType.PublicKey),
            Template(Algorithm.Rsa, 2048),
            Ttlv.Of(PublicKey, block)
        );
        var oaep = Ttlv.Of(CryptographicParameters, Ttlv.Of(PaddingMethod, ItemType.Enumeration, 2), Ttlv.Of(HashingAlgorithm, ItemType.Enumeration, 4));
        await TryAsync("exponent 3", Operation.Encrypt, weak.One(UniqueIdentifier), oaep, data);
        return working;

        async Task TryAsync(string name, Operation operation, params Ttlv[] fields)
        {
            if ((await user.AskAsync(operation, fields)).Result() == "OK")
            {
                working.Add(name);
            }
        }
    }

    private static Ttlv Template(Algorithm algorithm, int bits) =>
        Ttlv.Of(
            TemplateAttribute,
            new[]
            {
                Active,
                Ttlv.Of(CryptographicAlgorithm, algorithm),
                Ttlv.Of(CryptographicLength, bits),
                Ttlv.Of(CryptographicUsageMask, Usage.Encrypt),
            }.Select(Old)
        );
}
