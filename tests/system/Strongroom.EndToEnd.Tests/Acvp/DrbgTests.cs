using System.Runtime.InteropServices;
using System.Text;
using Strongroom.EndToEnd.Tests.Wycheproof;
using NativeMemory = Strongroom.EndToEnd.Tests.Pkcs11Binding.NativeMemory;

namespace Strongroom.EndToEnd.Tests.Acvp;

/// <summary>
/// NIST's known answers for the random generator. An HSM never lets a caller choose its entropy. So this test loads the HSM's module itself,
/// and gives the entropy to the kind of generator that libcrypto selects for keys.
/// </summary>
public sealed partial class DrbgTests
{
    private const string Library = "libcrypto.so.3";
    private const uint Strength = 256;

    // The types of an OSSL_PARAM.
    private const int Unsigned = 2,
        Text = 4,
        Octets = 5;

    [Fact]
    public void Ctr_drbg_returns_the_known_bits()
    {
        var context = LoadModule();
        var (algorithm, source) = (EVP_RAND_CTX_get0_rand(RAND_get0_private(context)), EVP_RAND_fetch(context, "TEST-RAND", "-fips"));
        AcvpCase.Run("ctrDRBG", test => Generate(algorithm, source, test).SequenceEqual(test["returnedBits"]));
    }

    private static nint LoadModule()
    {
        var context = OSSL_LIB_CTX_new();
        if (Environment.GetEnvironmentVariable("STRONGROOM_FIPS_MODULE") is { } module)
        {
            using var scratch = new Scratch();
            var configuration = $"""
                openssl_conf = start
                .include {Environment.GetEnvironmentVariable("STRONGROOM_FIPS_CONFIG")}
                [start]
                providers = providers
                [providers]
                fips = fips_sect
                [fips_sect]
                module = {module}
                activate = 1

                """;
            Must(OSSL_LIB_CTX_load_config(context, scratch.Write("fips.cnf", configuration)));
            Assert.Equal((1, 0), (OSSL_PROVIDER_available(context, "fips"), OSSL_PROVIDER_available(context, "default")));
        }

        return context;
    }

    private static byte[] Generate(nint algorithm, nint source, AcvpCase test)
    {
        var entropy = EVP_RAND_CTX_new(source, 0);
        Set(entropy, "strength", Unsigned, BitConverter.GetBytes(Strength));
        Set(entropy, "test_entropy", Octets, test["entropyInput"]);
        Set(entropy, "test_nonce", Octets, test["nonce"]);
        Must(EVP_RAND_instantiate(entropy, Strength, 0, [], 0, 0));

        var generator = EVP_RAND_CTX_new(algorithm, entropy);
        Set(generator, "cipher", Text, "AES-256-CTR"u8.ToArray());

        // For a null pointer, libcrypto would use a personalization string of its own.
        Must(EVP_RAND_instantiate(generator, Strength, 0, [.. test["persoString"], 0], test["persoString"].Length, 0));

        var (bits, resists) = (new byte[test["returnedBits"].Length], test.Field("predResistance").GetBoolean() ? 1 : 0);
        foreach (var step in test.Field("otherInput").EnumerateArray())
        {
            var (fresh, additional) = (step.Bytes("entropyInput"), step.Bytes("additionalInput"));
            if (fresh.Length > 0)
            {
                Set(entropy, "test_entropy", Octets, fresh);
            }

            Must(
                step.GetProperty("intendedUse").GetString() == "generate"
                    ? EVP_RAND_generate(generator, bits, bits.Length, Strength, resists, additional, additional.Length)
                    : EVP_RAND_reseed(generator, 0, 0, 0, additional, additional.Length)
            );
        }

        EVP_RAND_CTX_free(generator);
        EVP_RAND_CTX_free(entropy);
        return bits;
    }

    private static void Set(nint generator, string name, int type, byte[] value)
    {
        using var memory = new NativeMemory();
        var parameters = memory.Words(memory.Put(Encoding.ASCII.GetBytes(name + '\0')), type, memory.Put([.. value, 0]), value.Length, -1, 0, 0, 0, 0, 0);
        Must(EVP_RAND_CTX_set_params(generator, parameters));
    }

    private static void Must(int result) => Assert.Equal(1, result);

    [LibraryImport(Library)]
    private static partial nint OSSL_LIB_CTX_new();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OSSL_LIB_CTX_load_config(nint context, string path);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OSSL_PROVIDER_available(nint context, string name);

    [LibraryImport(Library)]
    private static partial nint RAND_get0_private(nint context);

    [LibraryImport(Library)]
    private static partial nint EVP_RAND_CTX_get0_rand(nint generator);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint EVP_RAND_fetch(nint context, string name, string properties);

    [LibraryImport(Library)]
    private static partial nint EVP_RAND_CTX_new(nint algorithm, nint parent);

    [LibraryImport(Library)]
    private static partial void EVP_RAND_CTX_free(nint generator);

    [LibraryImport(Library)]
    private static partial int EVP_RAND_CTX_set_params(nint generator, ReadOnlySpan<byte> parameters);

    [LibraryImport(Library)]
    private static partial int EVP_RAND_instantiate(nint generator, uint strength, int resists, ReadOnlySpan<byte> personal, nint length, nint parameters);

    [LibraryImport(Library)]
    private static partial int EVP_RAND_reseed(nint generator, int resists, nint entropy, nint entropyLength, ReadOnlySpan<byte> additional, nint length);

    [LibraryImport(Library)]
    private static partial int EVP_RAND_generate(
        nint generator,
        Span<byte> output,
        nint size,
        uint strength,
        int resists,
        ReadOnlySpan<byte> additional,
        nint length
    );
}
