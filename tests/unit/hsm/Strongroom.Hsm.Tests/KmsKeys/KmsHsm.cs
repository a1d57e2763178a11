using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>An HSM with enrolled KMS servers.</summary>
internal static class KmsHsm
{
    public static ClusterCertificate Certificate => new(new byte[] { 1 }, "", "");

    public static Member Member(string hsm) => new(hsm, TestHsm.Bytes(hsm), new byte[] { 2 }, "127.0.0.1", 2223, "a", DateTimeOffset.UnixEpoch);

    public static async Task<TestHsm> FoundAsync()
    {
        TestHsm hsm = await TestHsm.StartAsync();
        await hsm.Module.Membership.WriteFirstMemberAsync(Member(TestHsm.HsmName), Certificate);
        return hsm;
    }

    public static async Task<TestInstance> EnrolAsync(TestHsm hsm, string name)
    {
        TestInstance server = hsm.Nobody();
        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.KmsServers.EnrolAsync((await hsm.AdminAsync()).Caller, new EnrolledKmsServer(name, server.Key), TestHsm.Cancel)
        );
        return server;
    }

    public static (KmsCall Call, ReadOnlyMemory<byte> Token) Make(TestHsm hsm, TestInstance server, bool isMultiRegion = false)
    {
        Assert.True(KmsKeyId.TryParse(isMultiRegion ? $"mrk-{Guid.NewGuid():N}" : Guid.NewGuid().ToString(), out KmsKeyId? id));
        var call = new KmsCall(Guid.NewGuid(), id);
        return (call, hsm.Module.KeyTokens.Make(server.Caller, call, "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT").Value.Token);
    }

    public static async Task PassAsync(TestHsm hsm, TimeSpan time)
    {
        hsm.Clock.Suspend(time);
        await hsm.Module.Parts.TokenEpochs.RunDueStepsAsync(TestHsm.Cancel);
    }
}
