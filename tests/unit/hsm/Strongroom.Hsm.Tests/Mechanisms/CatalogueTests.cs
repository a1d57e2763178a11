using System.Buffers;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Mechanisms.CloudHsm;
using Strongroom.Hsm.Mechanisms.HashAndHmac;
using Strongroom.Hsm.Mechanisms.PostQuantum;
using Strongroom.Hsm.Mechanisms.Rsa;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>Tests that run for every mechanism in the catalogue. So a new mechanism is tested without a change here.</summary>
public sealed partial class CatalogueTests
{
    private static readonly Use[] Uses = Enum.GetValues<Use>();

    public static TheoryData<string> Names => [.. MechanismCatalog.All.Select(mechanism => mechanism.Name)];

    public static TheoryData<string, Use> Offered =>
        [.. from mechanism in MechanismCatalog.All from use in Uses where mechanism.Supports(Mechanism.FlagOf(use)) select (mechanism.Name, use)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Uses_that_a_mechanism_does_not_support_are_refused(string name)
    {
        var mechanism = Named(name);
        foreach (var use in Uses.Where(use => !mechanism.Supports(Mechanism.FlagOf(use))))
        {
            Assert.Equal(Rv.MechanismInvalid, mechanism.Check(use, TestKeys.Call(mechanism), TestKeys.Aes, ClusterMode.NonFips).Rv);
            Assert.Null(MechanismCatalog.Find(mechanism.Number, use));
        }

        if (!mechanism.Supports(MechanismFlags.Generate))
        {
            Assert.Equal(Rv.MechanismInvalid, mechanism.GenerateKey(TestKeys.Call(mechanism), [], ClusterMode.NonFips).Rv);
        }

        if (!mechanism.Supports(MechanismFlags.GenerateKeyPair))
        {
            Assert.Equal(Rv.MechanismInvalid, mechanism.GenerateKeyPair(TestKeys.Call(mechanism), [], ClusterMode.NonFips).Rv);
        }
    }

    [Theory]
    [MemberData(nameof(Offered))]
    public void Parameter_of_another_shape_is_refused(string name, Use use)
    {
        var mechanism = Named(name);
        foreach (var shape in Enum.GetValues<ParameterShape>())
        {
            var optional = mechanism.Shape == ParameterShape.OptionalBytes && shape == ParameterShape.None;
            if (shape != mechanism.Shape && !optional)
            {
                Assert.Equal(
                    Rv.MechanismParamInvalid,
                    mechanism.Check(use, TestKeys.Call(mechanism) with { Shape = shape }, TestKeys.For(mechanism, use), ClusterMode.NonFips).Rv
                );
            }
        }

        if (
            mechanism.Shape is not (ParameterShape.None or ParameterShape.OptionalBytes or ParameterShape.Eddsa)
            && (mechanism.Shape != ParameterShape.SignContext || mechanism is HashMlDsa)
        )
        {
            Assert.Equal(
                Rv.MechanismParamInvalid,
                mechanism.Check(use, new MechanismCall(mechanism.Number, mechanism.Shape), TestKeys.For(mechanism, use), ClusterMode.NonFips).Rv
            );
        }
    }

    [Theory]
    [MemberData(nameof(Offered))]
    public void Key_of_another_type_is_refused(string name, Use use)
    {
        var mechanism = Named(name);
        if (use == Use.Digest)
        {
            return;
        }

        var expected = use switch
        {
            Use.Wrap => Rv.WrappingKeyTypeInconsistent,
            Use.Unwrap => Rv.UnwrappingKeyTypeInconsistent,
            _ => Rv.KeyTypeInconsistent,
        };
        var right = TestKeys.For(mechanism, use)!;
        foreach (
            var key in new KeyMaterial[]
            {
                TestKeys.Rsa.Private,
                TestKeys.Rsa.Public,
                TestKeys.P256.Private,
                TestKeys.P256.Public,
                TestKeys.MlDsa44.Private,
                TestKeys.MlDsa44.Public,
                TestKeys.MlKem768.Private,
                TestKeys.MlKem768.Public,
                TestKeys.Aes,
                TestKeys.Generic,
            }
        )
        {
            if (mechanism is HmacMechanism && (key == TestKeys.Aes || key == TestKeys.Generic))
            {
                Assert.True(mechanism.Check(use, TestKeys.Call(mechanism), key, ClusterMode.NonFips).IsOk);
            }
            else if ((key.Class, key.Type) != (right.Class, right.Type))
            {
                Assert.Equal(expected, mechanism.Check(use, TestKeys.Call(mechanism), key, ClusterMode.NonFips).Rv);
            }
        }

        Assert.Equal(Rv.KeyHandleInvalid, mechanism.Check(use, TestKeys.Call(mechanism), null, ClusterMode.NonFips).Rv);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Signature_is_valid_only_for_its_own_data(string name)
    {
        FipsProvider.SkipUnless(Named(name).IsApproved(Use.Sign));
        var mechanism = Named(name);
        if (!mechanism.Supports(MechanismFlags.Sign))
        {
            return;
        }

        var (call, signer, verifier) = (TestKeys.Call(mechanism), TestKeys.For(mechanism, Use.Sign), TestKeys.For(mechanism, Use.Verify));
        var data = Enumerable.Range(0, mechanism is MlDsaExternalMu ? 64 : 32).Select(value => (byte)value).ToArray();
        var signature = TestKeys.Must(mechanism, Use.Sign, call, signer, data);
        Assert.Equal(mechanism.Check(Use.Sign, call, signer, ClusterMode.NonFips).Value.Fixed, signature.Length);
        Assert.Empty(TestKeys.Must(mechanism, Use.Verify, call, verifier, data, signature));
        signature[5] ^= 1;
        Assert.Equal(Rv.SignatureInvalid, TestKeys.Try(mechanism, Use.Verify, call, verifier, data, signature, out _));
        signature[5] ^= 1;
        data[5] ^= 1;
        Assert.Equal(Rv.SignatureInvalid, TestKeys.Try(mechanism, Use.Verify, call, verifier, data, signature, out _));
        Assert.Equal(Rv.SignatureLenRange, TestKeys.Try(mechanism, Use.Verify, call, verifier, data, [.. signature, 0], out _));
        Assert.Equal(Rv.SignatureLenRange, TestKeys.Try(mechanism, Use.Verify, call, verifier, data, [], out _));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Decrypt_returns_the_plaintext_within_the_announced_length(string name)
    {
        FipsProvider.SkipUnless(Named(name).IsApproved(Use.Encrypt) && Named(name) is not RsaX509);
        var mechanism = Named(name);
        if (!mechanism.Supports(MechanismFlags.Encrypt))
        {
            return;
        }

        var (key, opener) = (TestKeys.For(mechanism, Use.Encrypt), TestKeys.For(mechanism, Use.Decrypt));
        foreach (var length in new[] { 0, 1, 15, 16, 17, 24, 32, 100, 4096 })
        {
            var call = TestKeys.Call(mechanism, length);
            var data = Enumerable.Range(0, length).Select(value => (byte)value).ToArray();
            var rv = TestKeys.Try(mechanism, Use.Encrypt, call, key, data, null, out var ciphertext);
            if (rv != Rv.Ok)
            {
                Assert.Equal(Rv.DataLenRange, rv);
                continue;
            }

            var bound = mechanism.Check(Use.Encrypt, call, key, ClusterMode.NonFips).Value;
            Assert.Equal(bound.Fixed > 0 ? bound.Fixed : (length + bound.Add + bound.Block - 1) / bound.Block * bound.Block, ciphertext.Length);
            var plain = mechanism.Check(Use.Decrypt, call, opener, ClusterMode.NonFips).Value;
            Assert.True((ciphertext.Length + plain.Add + plain.Block - 1) / plain.Block * plain.Block >= length);
            byte[] padded = mechanism is RsaX509 ? [.. new byte[ciphertext.Length - length], .. data] : data;
            Assert.Equal(padded, TestKeys.Must(mechanism, Use.Decrypt, call, opener, ciphertext));
        }
    }

    [Theory]
    [MemberData(nameof(Offered))]
    public void Multi_part_operation_gives_the_same_result_as_a_single_part(string name, Use use)
    {
        FipsProvider.SkipUnless(Named(name).IsApproved(Use.Sign));
        var mechanism = Named(name);
        if (!Mechanism.WorksOnData(use))
        {
            return;
        }

        var (call, key) = (TestKeys.Call(mechanism, 1600), TestKeys.For(mechanism, use));
        var data = Enumerable.Range(0, 1600).Select(value => (byte)value).ToArray();
        if (!mechanism.Multipart)
        {
            Assert.Equal(Rv.FunctionNotSupported, mechanism.Begin(use, call, key, ClusterMode.NonFips).Rv);
            return;
        }

        var signature = use == Use.Verify ? TestKeys.Must(mechanism, Use.Sign, call, TestKeys.For(mechanism, Use.Sign), data) : [];
        var input = use == Use.Decrypt ? TestKeys.Must(mechanism, Use.Encrypt, call, TestKeys.For(mechanism, Use.Encrypt), data) : data;
        using var operation = mechanism.Begin(use, call, key, ClusterMode.NonFips).Value;
        var output = new ArrayBufferWriter<byte>();
        var lengths = new[] { 1, 0, 15, 16, 17, 500, int.MaxValue };
        var at = 0;
        foreach (var length in lengths)
        {
            var part = input.AsSpan(at, Math.Min(length, input.Length - at));
            Assert.Equal(Outcome.Ok, operation.Update(part, output));
            at += part.Length;
        }

        Assert.Equal(Outcome.Ok, operation.Finish(signature, output));
        if (use == Use.Sign && TestKeys.For(mechanism, use) is not SecretKey)
        {
            // PSS and ECDSA are randomised, so compare by verifying.
            TestKeys.Must(mechanism, Use.Verify, call, TestKeys.For(mechanism, Use.Verify), data, output.WrittenSpan.ToArray());
        }
        else if (use == Use.Encrypt && mechanism is CloudHsmAesGcm)
        {
            Assert.Equal(data, TestKeys.Must(mechanism, Use.Decrypt, call, key, output.WrittenSpan.ToArray())); // each call generates its own IV
        }
        else
        {
            Assert.Equal(TestKeys.Must(mechanism, use, call, key, input, signature), output.WrittenSpan.ToArray());
        }
    }

    // The results of these mechanisms are keys. If they were returned as bytes, keys would leave the HSM unencrypted.
    [Theory]
    [MemberData(nameof(Offered))]
    public void Mechanisms_for_wrapping_and_derivation_refuse_data(string name, Use use)
    {
        FipsProvider.SkipUnless(Named(name).IsApproved(use));
        var mechanism = Named(name);
        if (use is Use.Wrap or Use.Unwrap or Use.Derive or Use.Encapsulate or Use.Decapsulate)
        {
            var (call, key) = (TestKeys.Call(mechanism), TestKeys.For(mechanism, use));
            Assert.Equal(Rv.Ok, mechanism.Check(use, call, key, ClusterMode.NonFips).Rv);
            var wrapped =
                use == Use.Unwrap
                    ? mechanism.Wrap(call, TestKeys.For(mechanism, Use.Wrap)!, TestKeys.Generic, ClusterMode.NonFips).Value.Bytes.ToArray()
                    : new byte[32];
            Assert.Equal(Rv.MechanismInvalid, TestKeys.Try(mechanism, use, call, key, wrapped, null, out _));
            Assert.Equal(Rv.MechanismInvalid, mechanism.Begin(use, call, key, ClusterMode.NonFips).Rv);
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Unwrap_accepts_only_an_unchanged_wrapped_key(string name)
    {
        FipsProvider.SkipUnless(Named(name).IsApproved(Use.Unwrap));
        var mechanism = Named(name);
        if (!mechanism.Supports(MechanismFlags.Wrap))
        {
            return;
        }

        var (call, under, with) = (TestKeys.Call(mechanism), TestKeys.For(mechanism, Use.Wrap)!, TestKeys.For(mechanism, Use.Unwrap)!);
        var wrapped = mechanism.Wrap(call, under, TestKeys.Generic, ClusterMode.NonFips).Value.Bytes.ToArray();
        using var back = mechanism.Unwrap(call, with, wrapped, new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret), ClusterMode.NonFips).Value;
        using var expected = TestKeys.Generic.Encode();
        using var actual = back.Encode();
        Assert.Equal(expected.Span.ToArray(), actual.Span.ToArray());

        Assert.True(
            mechanism.Unwrap(call, with, wrapped.AsSpan(1), new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret), ClusterMode.NonFips).Rv
                is Rv.WrappedKeyInvalid
                    or Rv.WrappedKeyLenRange
        );
        Assert.Equal(
            Rv.WrappedKeyLenRange,
            mechanism.Unwrap(call, with, default, new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret), ClusterMode.NonFips).Rv
        );
        Assert.Equal(Rv.WrappedKeyInvalid, mechanism.Unwrap(call, with, wrapped, new KeyTarget(ObjectClass.PrivateKey, KeyType.Rsa), ClusterMode.NonFips).Rv);
        Assert.Equal(Rv.KeyNotWrappable, mechanism.Wrap(call, under, TestKeys.Rsa.Public, ClusterMode.NonFips).Rv);
    }

    private static Mechanism Named(string name) => MechanismCatalog.All.Single(mechanism => mechanism.Name == name);
}
