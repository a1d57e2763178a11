using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>Compares the table in docs/security/fips.md with the rules of the mechanisms and with <see cref="FipsRules"/>. KmipFipsTests has KMIP's row.</summary>
public sealed class FipsManualTests
{
    private const string StrictSignatures = "signatures, *strict*";

    private static readonly RawAttribute Length = new(AttributeType.ValueLen, BitConverter.GetBytes(32UL));

    private static Claim[] Claims =>
        [
            new("signatures", "mechanisms with SHA-1", Uses(0x6, Use.Sign), Uses(0xE, Use.Sign), Uses(0x1042, Use.Sign)),
            new("signatures", "a hash that is weaker than the curve or parameter set", Uses(0x1044, Use.Sign), Uses(0x23, Use.Sign)),
            new("signatures", "a PSS salt that is longer than the hash", Uses(0x43, Use.Sign, call => call with { Bits = 33 })),
            new(StrictSignatures, "a caller-supplied hash that is SHA-1 or weaker than the curve", Guarded(new(Ckm.Ecdsa), Use.Sign, TestKeys.P256.Private)),
            new(
                StrictSignatures,
                "and RSA input that is not a SHA-2 or SHA-3 hash",
                Guarded(new(Ckm.RsaPkcs), Use.Sign, TestKeys.Rsa.Private),
                Guarded(new(Ckm.RsaX509), Use.Sign, TestKeys.Rsa.Private)
            ),
            new("curves", "secp256k1", GeneratesPair(0x1040, "06052B8104000A")),
            new("curves", "X25519", GeneratesPair(0x1056, "06032B656E")),
            new("curves", "Ed25519ph, Ed25519ctx", Uses(Ckm.Eddsa, Use.Sign, _ => WithContext)),
            new("KMS, *strict*", "`ED25519_PH_SHA_512`", Guarded(WithContext, Use.Sign, TestKeys.Ed25519.Private)),
            new(
                "Vault's API, *strict* or with a module",
                "a PSS salt whose length differs from that of the hash",
                Guarded(new(Ckm.RsaPkcsPss, Bits: FipsRules.AnySalt), Use.Verify, TestKeys.Rsa.Public)
            ),
            new(
                "RSA",
                "PKCS#1 v1.5 encryption and decryption",
                Uses(Ckm.RsaPkcs, Use.Encrypt),
                Uses(Ckm.RsaPkcs, Use.Decrypt),
                Uses(Ckm.RsaPkcs, Use.Wrap),
                Uses(Ckm.RsaPkcs, Use.Unwrap),
                Uses(0xD3520001, Use.Decrypt)
            ),
            new("RSA", "keys below 2048 bits", ImportsRsa(1024, [1, 0, 1])),
            new("RSA", "exponents below 65537", ImportsRsa(2048, [3])),
            new(
                "RSA",
                "raw input of 0, 1 or n − 1",
                new Probe(Ckm.RsaX509, Use.Encrypt, (mode, _) =>
                    TestKeys.Try(Find(Ckm.RsaX509), Use.Encrypt, new(Ckm.RsaX509), TestKeys.Rsa.Public, [1], null, out var _, mode) == Rv.Ok
                )
            ),
            new("AES", "a GCM IV that the caller chose", Uses(0x1087, Use.Encrypt, call => call with { Iv = Filled(12) })),
            new("AES", "tags below 96 bits", Uses(0x1087, Use.Unwrap, call => call with { Bits = 64 })),
            new("AES", "wrapping with CBC", Uses(0x1085, Use.Wrap)),
            new("AES", "derivation by encrypting data", Uses(0x1104, Use.Derive), Uses(0x1105, Use.Derive)),
            new("triple DES", "generating or deriving keys", Generates(new(0x131))), // FipsSweepTests tries the derivations.
            new("triple DES", "encrypting", Uses(0x132, Use.Encrypt), Uses(0x133, Use.Encrypt), Uses(0x136, Use.Encrypt)),
            new("secrets", "using secrets below 112 bits for MAC creation or derivation", UsesShortKey(0x251, Use.Sign), UsesShortKey(0x402A, Use.Derive)),
            new("secrets", "MACs below 32 bits", Uses(0x252, Use.Sign, call => call with { Bits = 3 })),
            new(
                "secrets",
                "PBKDF2 below the limits of SP 800-132",
                Generates(
                    TestKeys.Call(Find(Ckm.Pkcs5Pbkd2)) with
                    {
                        Bits = 999,
                    },
                    Length,
                    new(AttributeType.KeyType, BitConverter.GetBytes((ulong)KeyType.Aes))
                )
            ),
            new(
                "ECDH, *strict* or with a module",
                "`CKD_SHA1_KDF`",
                Guarded(new(Ckm.Ecdh1Derive, Hash: Ckd.Sha1Kdf), Use.Derive, TestKeys.P256.Private),
                Guarded(new(Ckm.Ecdh1CofactorDerive, Hash: Ckd.Sha1Kdf), Use.Derive, TestKeys.P256.Private)
            ),
        ];

    private static MechanismCall WithContext => TestKeys.Call(Find(Ckm.Eddsa)) with { Iv = Filled(1) };

    [Fact]
    public void Manual_has_exactly_these_claims()
    {
        var rows = File.ReadLines(Path.Combine(Repository.Folder, "docs/security/fips.md"))
            .SkipWhile(line => !line.StartsWith("|---", StringComparison.Ordinal))
            .Skip(1)
            .TakeWhile(line => line.Length > 0)
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells[1].Split(' ', ',')[0] is not ("KMIP" or "TLS"));

        Assert.Equal(
            Claims.GroupBy(claim => claim.Row, claim => claim.Text).Select(row => $"{row.Key}: {string.Join(", ", row)}"),
            rows.Select(cells => $"{cells[1]}: {cells[2]}")
        );
    }

    [Fact]
    public void Each_claim_is_refused_only_where_its_row_says()
    {
        FipsProvider.SkipUnless(isApproved: false);
        Assert.All(Claims.SelectMany(claim => claim.Probes, (claim, probe) => (claim.Text, claim.Row, Probe: probe)), one =>
        {
            var needsStrict = one.Row.Contains("*strict*", StringComparison.Ordinal);
            Assert.True(one.Probe.Works(ClusterMode.NonFips));
            Assert.False(one.Probe.Works(ClusterMode.Fips, isStrict: true));
            Assert.Equal(needsStrict, one.Probe.Works(ClusterMode.Fips));
            Assert.Equal(needsStrict && !one.Row.EndsWith("with a module", StringComparison.Ordinal), one.Probe.Works(ClusterMode.Fips, hasProvider: true));
        });
    }

    [Fact]
    public void Each_unapproved_use_and_each_strict_rule_has_a_claim()
    {
        var probes = Claims.SelectMany(claim => claim.Probes).ToArray();
        var ofStrictRows = Claims.Where(claim => claim.Row.Contains("*strict*", StringComparison.Ordinal)).SelectMany(claim => claim.Probes);
        var unapproved =
            from mechanism in MechanismCatalog.All
            from use in Enum.GetValues<Use>()
            where mechanism.Supports(Mechanism.FlagOf(use)) && !mechanism.IsApproved(use)
            select (mechanism.Number, (Use?)use);

        Assert.Empty(unapproved.Except(probes.Select(probe => (probe.Number, probe.Use))));
        Assert.Empty(
            MechanismCatalog.All.Where(one => one.Approval == FipsApproval.None).Select(one => one.Number).Except(probes.Select(probe => probe.Number))
        );
        Assert.Equal(FipsRules.Mechanisms.Order(), ofStrictRows.Select(probe => probe.Number).Order());
    }

    private static Mechanism Find(ulong number) => MechanismCatalog.Find(number)!;

    private static byte[] Filled(int length) => [.. Enumerable.Repeat((byte)0xA5, length)];

    private static Probe Uses(ulong number, Use use, Func<MechanismCall, MechanismCall>? change = null) => new(number, use, (mode, _) =>
        {
            var call = TestKeys.Call(Find(number));
            return Find(number).Check(use, change?.Invoke(call) ?? call, TestKeys.For(Find(number), use), mode).IsOk;
        });

    private static Probe UsesShortKey(ulong number, Use use) => new(number, use, (mode, _) =>
        {
            using var key = TestKeys.Secret(KeyType.GenericSecret, Filled(13));
            return Find(number).Check(use, TestKeys.Call(Find(number)), key, mode).IsOk;
        });

    private static Probe Guarded(MechanismCall call, Use use, KeyMaterial key) =>
        new(call.Number, use, (_, guard) => guard.RefuseUnapproved(use, call, key, Filled(20)) is null);

    private static Probe Generates(MechanismCall call, params RawAttribute[] template) =>
        new(call.Number, null, (mode, _) => IsMade(Find(call.Number).GenerateKey(call, template, mode)));

    private static Probe ImportsRsa(int bits, byte[] exponent) =>
        new(0, null, (mode, _) =>
            IsMade(
                KeyImport.FromTemplate(
                    ObjectClass.PublicKey,
                    KeyType.Rsa,
                    [new(AttributeType.Modulus, Filled(bits / 8)), new(AttributeType.PublicExponent, exponent)],
                    mode
                )
            )
        );

    private static Probe GeneratesPair(ulong number, string curve) => new(number, null, (mode, _) =>
        {
            var pair = Find(number).GenerateKeyPair(new(number), [new(AttributeType.EcParams, Convert.FromHexString(curve))], mode);
            if (pair.IsOk)
            {
                pair.Value.Private.Dispose();
                pair.Value.Public.Dispose();
            }

            return pair.IsOk;
        });

    private static bool IsMade<T>(Outcome<T> key)
        where T : KeyMaterial
    {
        if (key.IsOk)
        {
            key.Value.Dispose();
        }

        return key.IsOk;
    }

    private sealed record Claim(string Row, string Text, params Probe[] Probes);

    private sealed record Probe(ulong Number, Use? Use, Func<ClusterMode, FipsGuard, bool> Try)
    {
        public bool Works(ClusterMode mode, bool isStrict = false, bool hasProvider = false) =>
            Try(mode, new(mode, hasProvider, () => ClusterSettings.Default with { StrictFips = isStrict }));
    }
}
