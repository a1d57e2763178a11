using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>A signature algorithm of `crypto sign` and `crypto verify`.</summary>
internal sealed record SignatureAlgorithm(string Name, string Description, Option[] Options, Func<Call, SignaturePlan> Plan)
{
    private const string Raw = "raw";
    private const string Digest = "digest";
    private const string ExternalMu = "external-mu";
    private const int MuSize = 64; // FIPS 204 6.2

    private static readonly Option<ulong> SaltLength = CommonOptions.Required<ulong>("--salt-length", "bytes of salt", "N");
    private static readonly Option<string> DataType = new Option<string>("--data-type")
    {
        Description = "whether the data is hashed here, or is already a digest",
        HelpName = "TYPE",
        DefaultValueFactory = _ => Raw,
    }.AcceptOnlyFromAmong(Raw, Digest);

    private static readonly Option<string> OnlySha512 = CommonOptions.OneOf("--hash-function", "the hash", "HASH", HashFunction.Sha512.Name);

    // ML-DSA contains its own hash (FIPS 204), but CloudHSM's tool still has this option.
    private static readonly Option<string> OnlyShake256 = new Option<string>("--hash-function")
    {
        Description = "the hash that is part of ML-DSA",
        HelpName = "HASH",
        DefaultValueFactory = _ => "shake256",
    }.AcceptOnlyFromAmong("shake256");

    private static readonly Option<string> RawOrMu = new Option<string>("--data-type")
    {
        Description = "the data itself, or the message representative of FIPS 204, 64 bytes",
        HelpName = "TYPE",
        DefaultValueFactory = _ => Raw,
    }.AcceptOnlyFromAmong(Raw, ExternalMu);

    public static IReadOnlyList<SignatureAlgorithm> All { get; } =
    [
        new("ecdsa", "ECDSA; the signature is r and s, one after the other", [HashFunction.Option, DataType], call =>
            PlanWithHash(call, ChosenHash(call), Mechanisms.Plain(Ckm.Ecdsa))
        ),
        new("ed25519", "Ed25519", [], _ => new SignaturePlan(Mechanisms.Ed25519(), Hash: null, IsDigest: false)),
        new("ed25519ph", "Ed25519ph, which signs a digest; outside FIPS mode", [OnlySha512, DataType], call =>
            PlanWithHash(call, HashFunction.Sha512, Mechanisms.Ed25519OfDigest())
        ),
        new("ml-dsa", "ML-DSA of data of at most 1 MiB", [RawOrMu, OnlyShake256], PlanMlDsa),
        new("rsa-pkcs", "RSASSA-PKCS1-v1_5", [HashFunction.Option, DataType], call =>
            PlanWithHash(call, ChosenHash(call), Mechanisms.Plain(Ckm.RsaPkcs)) with
            {
                Prefix = ChosenHash(call).DigestInfo,
            }
        ),
        new("rsa-pkcs-pss", "RSASSA-PSS", [HashFunction.Option, DataType, HashFunction.MgfOption, SaltLength], call =>
            PlanWithHash(call, ChosenHash(call), ReadPssMechanism(call, ChosenHash(call)))
        ),
    ];

    private static SignaturePlan PlanMlDsa(Call call) =>
        call.Need(RawOrMu) == ExternalMu
            ? new SignaturePlan(Mechanisms.MlDsaOfMu(), Hash: null, IsDigest: true) { Size = MuSize }
            : new SignaturePlan(Mechanisms.MlDsa(), Hash: null, IsDigest: false);

    private static HashFunction ChosenHash(Call call) => HashFunction.Named(call.Need(HashFunction.Option));

    private static SignaturePlan PlanWithHash(Call call, HashFunction hash, WireMechanism mechanism) => new(mechanism, hash, call.Need(DataType) == Digest);

    private static WireMechanism ReadPssMechanism(Call call, HashFunction hash) =>
        call.Need(HashFunction.MgfOption) == hash.MgfName
            ? Mechanisms.Pss(hash.Mechanism, hash.Mgf, call.Need(SaltLength))
            : throw new CommandRefusedException(
                $"--mgf {call.Need(HashFunction.MgfOption)} does not fit --hash-function {hash.Name}: both must use the same hash"
            );
}
