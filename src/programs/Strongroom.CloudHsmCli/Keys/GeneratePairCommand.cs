using System.Globalization;
using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Crypto;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key generate-asymmetric-pair: generates a key pair in the HSM.</summary>
internal static class GeneratePairCommand
{
    private const ulong MinExponent = 65537;

    private static readonly Option<string> PublicLabel = NewKey.LabelOption("--public-label");
    private static readonly Option<string> PrivateLabel = NewKey.LabelOption("--private-label");
    private static readonly Option<string[]> PublicAttributes = CommonOptions.Attributes("--public-attributes");
    private static readonly Option<string[]> PrivateAttributes = CommonOptions.Attributes("--private-attributes");
    private static readonly Option<ulong> ModulusBits = CommonOptions.Required<ulong>("--modulus-size-bits", "2048 to 4096, a multiple of 256", "N");
    private static readonly Option<string> Exponent = CommonOptions.Required<string>("--public-exponent", "odd, at least 65537", "N");
    private static readonly Option<string> CurveName = CommonOptions.OneOf("--curve", "the curve", "CURVE", [.. Curve.AllNames]);
    private static readonly Option<string> MlDsaAlgorithm = CommonOptions.OneOf(
        "--mldsa-algorithm",
        "the parameter set",
        "ALGORITHM",
        [.. MlDsaParameters.All.Select(set => set.Name)]
    );

    public static IEnumerable<Command> CreateAll(CommandShell shell)
    {
        Option[] common = [PublicLabel, PrivateLabel, NewKey.SessionOption, PublicAttributes, PrivateAttributes, .. NewKey.TermsOptions(ofPair: true)];
        yield return shell.Define("rsa", "Generate an RSA key pair", RsaAsync, [ModulusBits, Exponent, .. common]);
        yield return shell.Define("ec", "Generate a key pair on an elliptic curve", EcAsync, [CurveName, .. common]);
        yield return shell.Define("ml-dsa", "Generate an ML-DSA key pair", MlDsaAsync, [MlDsaAlgorithm, .. common]);
    }

    private static Task<JsonNode> RsaAsync(Call call)
    {
        var size = AttributeValue.Number(Cka.ModulusBits, call.Need(ModulusBits));
        var exponent = AttributeValue.Bytes(Cka.PublicExponent, ParseExponent(call.Need(Exponent)));
        return GenerateAsync(call, Ckm.RsaPkcsKeyPairGen, size, exponent);
    }

    private static Task<JsonNode> EcAsync(Call call)
    {
        var curve = Curve.Named(call.Need(CurveName));
        var mechanism = curve.IsEdwards ? Ckm.EcEdwardsKeyPairGen : Ckm.EcKeyPairGen;
        return GenerateAsync(call, mechanism, AttributeValue.Bytes(Cka.EcParams, curve.Parameters));
    }

    private static Task<JsonNode> MlDsaAsync(Call call)
    {
        var parameterSet = MlDsaParameters.All.First(set => set.Name == call.Need(MlDsaAlgorithm));
        return GenerateAsync(call, Ckm.MlDsaKeyPairGen, AttributeValue.Number(Cka.ParameterSet, parameterSet.Number));
    }

    private static async Task<JsonNode> GenerateAsync(Call call, ulong mechanism, params WireAttribute[] parameters)
    {
        var isSession = call.Get(NewKey.SessionOption);
        var givenPublic = new AttributeList().Set(call.Get(PublicAttributes) ?? []).ToArray();
        var givenPrivate = new AttributeList().Set(call.Get(PrivateAttributes) ?? []).ToArray();
        var id = NewKey.PairId([.. givenPrivate, .. givenPublic]);
        var publicTemplate = NewKey.PublicHalfDefaults(call.Need(PublicLabel), isSession).Set(id).Set(givenPublic);
        var privateTemplate = NewKey.PrivateKeyDefaults(call.Need(PrivateLabel), isSession).Set(id).Set(givenPrivate);
        publicTemplate.Set(parameters);
        var session = await call.SessionAsync();
        var pair = await session.GenerateKeyPairAsync(
            Mechanisms.Plain(mechanism),
            publicTemplate.ToArray(),
            privateTemplate.ToArray(),
            NewKey.ReadTerms(call, ofPair: true),
            call.Cancel
        );
        return new JsonObject
        {
            ["public_key"] = await KeyView.ReadAsync(session, pair.PublicHandle, call.Cancel),
            ["private_key"] = await KeyView.ReadAsync(session, pair.PrivateHandle, call.Cancel),
        };
    }

    // CKA_PUBLIC_EXPONENT is a big-endian integer without leading zeros.
    private static byte[] ParseExponent(string text)
    {
        var isNumber = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var exponent);
        if (!isNumber || exponent < MinExponent || exponent % 2 == 0)
        {
            throw new CommandRefusedException($"--public-exponent must be an odd number of at least {MinExponent}, not {text}");
        }

        return new System.Numerics.BigInteger(exponent).ToByteArray(isUnsigned: true, isBigEndian: true);
    }
}
