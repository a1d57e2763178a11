using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Upgrades;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class HsmReportTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Report_of_a_serving_hsm_agrees_with_its_metrics()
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

        var report = await ReadBothWaysAsync(hsm.State);

        Assert.Equal(1UL, report.Module.Signatures);
        Assert.NotNull(report.Module.Fips);
        Assert.NotEmpty(report.Counters);
    }

    [Fact]
    public async Task Report_of_a_sealed_hsm_agrees_with_its_sentence()
    {
        var state = Path.Combine(hsm.Folder, "s");
        await TestHsm.CreateAsync(state, TestHsm.RandomLoopback(), "passphrase", "a long enough passphrase");
        await using var process = await HsmProcess.RunAsync(state);
        await process.WaitForAsync(state, described => described.Cause != "starts");

        Assert.Equal(SealedReason.Passphrase, (await ReadBothWaysAsync(state)).SealedReason);
    }

    [Fact]
    public void Parse_ignores_the_members_of_a_later_release() =>
        Assert.Equal("9.0.0", HsmReport.Parse("""{"version":"9.0.0","sealed_reason":99,"later":[1]}"""u8).Version);

    [Theory]
    [InlineData("starts", SealedReason.Starting)]
    [InlineData("waits for shares of set 1", SealedReason.Shares)]
    [InlineData("the TPM refuses. To start without the TPM, enter recovery shares of set 1", SealedReason.RecoveryShares)]
    [InlineData("etcd does not answer", SealedReason.Opening)]
    public void Sentence_of_an_earlier_release_becomes_a_code(string cause, SealedReason reason) =>
        Assert.Equal(reason, ReportOf(HsmState.Sealed, cause).SealedReason);

    [Fact]
    public void Anchor_of_the_first_release_is_found_in_its_sentence() =>
        Assert.Equal(new AnchorReport(2, 17), ReportOf(HsmState.Unaccepted, "its anchor is at epoch 2, sequence 17").Anchor);

    private static HsmReport ReportOf(HsmState state, string cause) =>
        EarlierReleases.ReportIn(new(TestHsm.Hsm, "", (ulong)state, cause, "tpm2", "", 0, 0, 0, []));

    // The audit log can grow between the two requests, so they are repeated until they agree.
    private static async Task<HsmReport> ReadBothWaysAsync(string state)
    {
        await using var control = new ControlClient(Path.Combine(state, "control.sock"));
        var reports = await Waiting.ForAsync<HsmReport[]>(
            async () => [await ClusterControl.ReadReportAsync(control, Cancel), EarlierReleases.ReportIn(await control.DescribeAsync(Cancel))],
            both => FactsOf(both[0]) == FactsOf(both[1]),
            both => $"{FactsOf(both[0])}\n{FactsOf(both[1])}"
        );
        Assert.Equal(HsmReport.Format, (await control.GetReportAsync(Cancel)).Format);
        Assert.Equal(reports[1].Counters.Keys, reports[0].Counters.Keys);
        return reports[0];

        static string FactsOf(HsmReport report)
        {
            // Only the report has these.
            var module = report.Module with { UndecidedProtections = null };
            return Encoding.UTF8.GetString((report with { Counters = [], Settings = null, Module = module }).Encode());
        }
    }
}
