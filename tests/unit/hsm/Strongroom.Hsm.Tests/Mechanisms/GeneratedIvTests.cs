using System.Buffers;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>Two messages with the same key and IV reveal each other. So the HSM must generate every IV that the caller did not choose.</summary>
public sealed class GeneratedIvTests
{
    private const ulong Generate = 1;

    // These mechanisms have no IV, or only the caller's. All others must give a different ciphertext for each call.
    private static readonly string[] Deterministic =
    [
        "CKM_AES_ECB",
        "CKM_AES_CBC",
        "CKM_AES_CBC_PAD",
        "CKM_AES_CTR",
        "CKM_DES3_ECB",
        "CKM_DES3_CBC",
        "CKM_DES3_CBC_PAD",
        "CKM_RSA_X_509",
        "CKM_AES_KEY_WRAP",
        "CKM_AES_KEY_WRAP_PAD",
        "CKM_AES_KEY_WRAP_KWP",
        "CKM_CLOUDHSM_AES_KEY_WRAP_NO_PAD",
        "CKM_CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD",
        "CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD",
    ];

    private static readonly Mechanism Gcm = MechanismCatalog.Find(0x1087)!;
    private static readonly byte[] Data = [.. Enumerable.Range(0, 32).Select(value => (byte)value)];

    public static TheoryData<string, Use, ClusterMode> Encrypting =>
        [
            .. from mechanism in MechanismCatalog.All
            from use in new[] { Use.Encrypt, Use.Wrap }
            where mechanism.Supports(Mechanism.FlagOf(use))
            from mode in Enum.GetValues<ClusterMode>()
            where mode != ClusterMode.Fips || mechanism.IsApproved(use)
            select (mechanism.Name, use, mode),
        ];

    [Theory]
    [MemberData(nameof(Encrypting))]
    public void Equal_calls_give_equal_ciphertexts_only_when_the_caller_chose_the_IV(string name, Use use, ClusterMode mode)
    {
        FipsProvider.SkipUnless(MechanismCatalog.All.Single(mechanism => mechanism.Name == name).IsApproved(use));
        var mechanism = MechanismCatalog.All.Single(one => one.Name == name);
        var call = CallWithoutIv(mechanism);
        var ciphertexts = new List<byte[]> { Whole(mechanism, use, call, mode), Whole(mechanism, use, call, mode) };
        if (use == Use.Encrypt && mechanism.Multipart)
        {
            ciphertexts.AddRange([InParts(mechanism, call, mode), InParts(mechanism, call, mode)]);
        }

        Assert.Equal(Deterministic.Contains(name) ? 1 : ciphertexts.Count, ciphertexts.Select(Convert.ToHexString).Distinct().Count());
    }

    [Theory]
    [InlineData(ClusterMode.Fips)]
    [InlineData(ClusterMode.NonFips)]
    public void GCM_returns_the_IV_that_it_generated_for_12_zero_bytes(ClusterMode mode)
    {
        var call = new MechanismCall(Gcm.Number, ParameterShape.Gcm, Iv: new byte[12], Bits: 128);
        var output = new ArrayBufferWriter<byte>();
        var iv = Gcm.Perform(Use.Encrypt, call, TestKeys.Aes, mode, Data, default, output).Value.Bytes;
        Assert.Equal(Data, TestKeys.Must(Gcm, Use.Decrypt, call with { Iv = iv }, TestKeys.Aes, output.WrittenSpan.ToArray()));

        using var operation = Gcm.Begin(Use.Encrypt, call, TestKeys.Aes, mode).Value;
        var parts = new ArrayBufferWriter<byte>();
        Assert.True(operation.Update(Data, parts).IsOk && operation.Finish(default, parts).IsOk);
        Assert.Equal(Data, TestKeys.Must(Gcm, Use.Decrypt, call with { Iv = operation.DrawnIv.Bytes }, TestKeys.Aes, parts.WrittenSpan.ToArray()));

        var wrapped = Gcm.Wrap(call, TestKeys.Aes, TestKeys.Generic, mode).Value;
        using var key = Gcm.Unwrap(
            call with
            {
                Iv = wrapped.Iv.Bytes,
            },
            TestKeys.Aes,
            wrapped.Bytes.Span,
            new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret),
            mode
        ).Value;
        Assert.Equal(ObjectClass.SecretKey, key.Class);
    }

    // The second form, CKG_NO_GENERATE, means that the program has chosen the zeros itself.
    [Theory]
    [InlineData("000000000000000000000001", null)]
    [InlineData("00000000000000000000000000000000", null)]
    [InlineData("00", null)]
    [InlineData("000000000000000000000000", 0UL)]
    public void GCM_uses_the_IV_that_the_caller_chose(string iv, ulong? generator)
    {
        var call = new MechanismCall(Gcm.Number, ParameterShape.Gcm, Iv: Convert.FromHexString(iv), Bits: 128, Hash: generator);
        var output = new ArrayBufferWriter<byte>();
        Assert.Null(Gcm.Perform(Use.Encrypt, call, TestKeys.Aes, ClusterMode.NonFips, Data, default, output).Value.Bytes);
        Assert.Null(Gcm.Wrap(call, TestKeys.Aes, TestKeys.Generic, ClusterMode.NonFips).Value.Iv.Bytes);
        Assert.Equal(Data, TestKeys.Must(Gcm, Use.Decrypt, call with { Hash = null }, TestKeys.Aes, output.WrittenSpan.ToArray()));
    }

    // Encrypts with .NET in the same way as earlier releases did.
    [Fact]
    public void Ciphertexts_with_an_IV_of_zeros_can_be_decrypted()
    {
        var call = new MechanismCall(Gcm.Number, ParameterShape.Gcm, Iv: new byte[12], Bits: 128);
        using var software = new System.Security.Cryptography.AesGcm(Data, 16);
        var ciphertext = new byte[Data.Length + 16];
        software.Encrypt(new byte[12], Data, ciphertext.AsSpan(0, Data.Length), ciphertext.AsSpan(Data.Length));
        Assert.Equal(Data, TestKeys.Must(Gcm, Use.Decrypt, call, TestKeys.Aes, ciphertext));
    }

    private static MechanismCall CallWithoutIv(Mechanism mechanism) =>
        mechanism.Shape switch
        {
            ParameterShape.Gcm when mechanism == Gcm => new(mechanism.Number, mechanism.Shape, Iv: new byte[12], Bits: 128),
            ParameterShape.Ccm => TestKeys.Call(mechanism) with { Hash = Generate },
            _ => TestKeys.Call(mechanism),
        };

    private static byte[] Whole(Mechanism mechanism, Use use, in MechanismCall call, ClusterMode mode)
    {
        if (use == Use.Wrap)
        {
            return mechanism.Wrap(call, TestKeys.For(mechanism, use)!, TestKeys.Generic, mode).Value.Bytes.ToArray();
        }

        Assert.Equal(Rv.Ok, TestKeys.Try(mechanism, use, call, TestKeys.For(mechanism, use), Data, null, out var ciphertext, mode));
        return ciphertext;
    }

    private static byte[] InParts(Mechanism mechanism, in MechanismCall call, ClusterMode mode)
    {
        using var operation = mechanism.Begin(Use.Encrypt, call, TestKeys.For(mechanism, Use.Encrypt), mode).Value;
        var output = new ArrayBufferWriter<byte>();
        Assert.True(operation.Update(Data, output).IsOk && operation.Finish(default, output).IsOk);
        return output.WrittenSpan.ToArray();
    }
}
