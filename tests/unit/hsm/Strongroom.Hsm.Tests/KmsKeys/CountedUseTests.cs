using System.Buffers;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Tests.Cluster;
using static Strongroom.Hsm.Tests.KmsKeys.KmsHsm;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>Uses of KMS keys are in the HSM's metrics, as those of other keys are.</summary>
public sealed class CountedUseTests
{
    [Fact]
    public async Task Uses_of_KMS_keys_are_counted_by_algorithm_and_result()
    {
        await using TestHsm hsm = await FoundAsync();
        TestInstance server = await EnrolAsync(hsm, "kms-1");
        (KmsCall call, ReadOnlyMemory<byte> token) = Make(hsm, server);
        var output = new ArrayBufferWriter<byte>();
        ReadOnlyMemory<byte> ciphertext = hsm.Module.KeyTokens.Seal(server.Caller, call, token, default, TestHsm.Bytes("data"), 0, null).Value;
        Assert.True(hsm.Module.KeyTokens.Open(server.Caller, call, token, default, ciphertext, output).IsOk);
        Assert.True(hsm.Module.KeyTokens.Reseal(server.Caller, call, token, default, ciphertext, call.Key, token, TestHsm.Bytes("context")).IsOk);
        Assert.False(hsm.Module.KeyTokens.Open(server.Caller, call, token, TestHsm.Bytes("wrong"), ciphertext, output).IsOk);

        ReadOnlyMemory<byte> signing = hsm.Module.KeyTokens.Make(server.Caller, call, "ECC_NIST_P256", "SIGN_VERIFY").Value.Token;
        Assert.True(Sign("ECDSA_SHA_256"));
        Assert.False(Sign("NO_SUCH_ALGORITHM"));

        Dictionary<string, ulong> full = hsm.Module.ReadMetrics().ToDictionary(counter => counter.Name, counter => counter.Value);
        Assert.Equal(2UL, full["strongroom_operations_total{use=\"encrypt\",mechanism=\"SYMMETRIC_DEFAULT\",role=\"kms-server\",result=\"ok\"}"]);
        Assert.Equal(2UL, full["strongroom_operations_total{use=\"decrypt\",mechanism=\"SYMMETRIC_DEFAULT\",role=\"kms-server\",result=\"ok\"}"]);
        Assert.Equal(1UL, full["strongroom_operations_total{use=\"decrypt\",mechanism=\"SYMMETRIC_DEFAULT\",role=\"kms-server\",result=\"refused\"}"]);
        Assert.Equal(1UL, full["strongroom_operations_total{use=\"sign\",mechanism=\"ECDSA_SHA_256\",role=\"kms-server\",result=\"ok\"}"]);
        Assert.Equal(1UL, full["strongroom_operations_total{use=\"sign\",mechanism=\"unknown\",role=\"kms-server\",result=\"refused\"}"]);

        // `strongroom usage show` reads these.
        Dictionary<string, ulong> brief = hsm.Module.ReadCounters().ToDictionary(counter => counter.Name, counter => counter.Value);
        Assert.Equal(2UL, brief["strongroom_operations_total{use=\"encrypt\",mechanism=\"SYMMETRIC_DEFAULT\",result=\"ok\"}"]);
        Assert.DoesNotContain("strongroom_operations_total{use=\"encrypt\",mechanism=\"SYMMETRIC_DEFAULT\",result=\"refused\"}", brief.Keys);

        bool Sign(string algorithm) =>
            hsm.Module.KeyTokens.Use(server.Caller, call, signing, Use.Sign, algorithm, false, TestHsm.Bytes("data"), default, output).IsOk;
    }
}
