using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class HsmReportTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Report_of_a_serving_hsm_counts_its_work_and_has_its_metrics()
    {
        await using var admin = new HsmClient(hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        await admin.CreateUserAsync("app", Role.CryptoUser, "apppassword"u8.ToArray(), Cancel);
        await using var client = new HsmClient(hsm.Options);
        await client.LoginAsync(UserType.User, "app", "apppassword"u8.ToArray(), Cancel);
        await using var session = await client.OpenSessionAsync(readWrite: true, Cancel);
        WireAttribute[] template = [new(Cka.ValueLen, BitConverter.GetBytes(32UL)), new(Cka.Sign, new byte[] { 1 })];
        var key = await session.GenerateKeyAsync(new(Ckm.AesKeyGen, (ulong)Shape.None), template, Cancel);
        await session.SignAsync(new(Ckm.AesCmac, (ulong)Shape.None), key, new byte[16], Cancel);

        var report = await ReadAsync(hsm.State);

        Assert.Equal(1UL, report.Module.Signatures);
        Assert.NotNull(report.Module.Fips);
        Assert.NotEmpty(report.Counters);
    }

    [Fact]
    public async Task Report_of_a_sealed_hsm_says_what_it_waits_for()
    {
        var state = Path.Combine(hsm.Folder, "s");
        await TestHsm.CreateAsync(state, TestHsm.RandomLoopback(), "passphrase", "a long enough passphrase");
        await using var process = await HsmProcess.RunAsync(state);
        await process.WaitForAsync(state, described => described.Cause != "starts");

        Assert.Equal(SealedReason.Passphrase, (await ReadAsync(state)).SealedReason);
    }

    [Fact]
    public void Parse_ignores_the_members_of_a_later_release() =>
        Assert.Equal("9.0.0", HsmReport.Parse("""{"version":"9.0.0","sealed_reason":99,"later":[1]}"""u8).Version);

    private static async Task<HsmReport> ReadAsync(string state)
    {
        await using var control = new ControlClient(Path.Combine(state, "control.sock"));
        var report = await ClusterControl.ReadReportAsync(control, Cancel);
        Assert.Equal((await control.DescribeAsync(Cancel)).Counters.Select(counter => counter.Name).Distinct(), report.Counters.Keys);
        return report;
    }
}
