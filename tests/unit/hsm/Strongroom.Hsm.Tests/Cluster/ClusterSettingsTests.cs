using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Tests.Cluster;

public sealed class ClusterSettingsTests
{
    [Theory]
    [InlineData("8201F5", true)]
    [InlineData("8201F4", false)]
    public void First_format_is_read(string record, bool pkcs1) =>
        Assert.Equal(new ClusterSettings(pkcs1), ClusterSettings.Read(Convert.FromHexString(record)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Written_record_is_read_back(bool pkcs1)
    {
        var settings = new ClusterSettings(pkcs1) { LoginAge = TimeSpan.FromMinutes(90), WrapWithTrusted = true };
        Assert.Equal(settings, ClusterSettings.Read(settings.Write()));
    }

    [Fact]
    public void Local_socket_is_stored_only_when_it_is_forbidden()
    {
        ClusterSettings allowed = ClusterSettings.Default with { WrapWithTrusted = true },
            forbidden = allowed with { LocalSocket = false };
        Assert.Equal(-1, allowed.Write().AsSpan().IndexOf("local-socket"u8));
        Assert.Equal(forbidden, ClusterSettings.Read(forbidden.Write()));
    }

    [Theory]
    [InlineData("8203A0")] // format 3
    [InlineData("8202A163" + "6E6577" + "626F6E")] // {"new": "on"}
    [InlineData("8202A1696C6F67696E2D616765" + "623078")] // {"login-age": "0x"}
    [InlineData("8202")]
    public void Unknown_record_format_is_refused(string record) => Assert.Throws<FormatException>(() => ClusterSettings.Read(Convert.FromHexString(record)));

    [Fact]
    public async Task GCM_unwrap_keeps_its_value_when_another_HSM_changes_a_setting()
    {
        ClusterSettings others = ClusterSettings.Default with { WrapWithTrusted = true };
        Assert.Equal(others.Write(), (others with { TrustedGcmUnwrap = true }).Write());

        await using TestHsm hsm = await KmsKeys.KmsHsm.FoundAsync();
        foreach (string value in (string[])["on", "off"])
        {
            TestInstance admin = await hsm.AdminAsync();
            Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync(admin.Caller, [("trusted-gcm-unwrap", value)], TestHsm.Cancel));
            await hsm.WriteElsewhereAsync(Change.Put(ClusterSettings.Path, others.Write()));
            Assert.Null(await hsm.Module.FindStoreTroubleAsync(TestHsm.Cancel));

            ClusterSettings expected = others with { TrustedGcmUnwrap = value == "on" };
            Assert.Equal(expected, hsm.Module.Parts.State.Settings);
            await hsm.RestartAsync();
            Assert.Equal(expected, hsm.Module.Parts.State.Settings);
        }
    }

    [Fact]
    public async Task Settings_are_changed_all_together_or_not_at_all()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance admin = await hsm.AdminAsync();
        TestInstance alice = await hsm.UserAsync("alice");
        Assert.Equal(Outcome.Ok, await ChangeAsync(admin, ("login-age", "48h")));
        Assert.Equal(Outcome.Ok, await ChangeAsync(admin, ("pkcs1-decryption", "off")));
        Assert.Equal(Refusals.SettingValue, (await ChangeAsync(admin, ("pkcs1-decryption", "on"), ("login-age", "soon"))).Cause);
        Assert.Equal(Refusals.SettingUnknown, (await ChangeAsync(admin, ("pkcs1-decryption", "on"), ("login_age", "1d"))).Cause);
        Assert.Equal(Rv.UserNotLoggedIn, (await ChangeAsync(alice, ("login-age", "off"))).Rv);
        await hsm.RestartAsync();
        alice = await hsm.UserAsync("alice");
        Assert.Equal(
            [
                ("pkcs1-decryption", "off"),
                ("login-age", "2d"),
                ("wrap-with-trusted", "off"),
                ("revocation-within", "1s"),
                ("auto-join", "off"),
                ("kms-retention", "30d"),
                ("trusted-gcm-unwrap", "off"),
                ("short-wrap-tags", "off"),
                ("approve-rights", "off"),
                ("named-approvals", "off"),
                ("password-approvals", "on"),
                ("restart-unsealed", "on"),
                ("local-socket", "on"),
            ],
            hsm.Module.Cluster.ListSettings(alice.Caller).Value
        );
        Assert.Equal(
            [
                ("wrap-with-trusted", "off"),
                ("revocation-within", "1s"),
                ("auto-join", "off"),
                ("approve-rights", "off"),
                ("named-approvals", "off"),
                ("password-approvals", "on"),
                ("restart-unsealed", "on"),
                ("local-socket", "on"),
            ],
            hsm.Module.Cluster.ListSettings(hsm.Nobody().Caller).Value
        );

        ValueTask<Outcome> ChangeAsync(TestInstance who, params (string, string)[] changes) =>
            hsm.Module.Cluster.ChangeSettingsAsync(who.Caller, changes, TestHsm.Cancel);
    }

    [Theory]
    [InlineData("strict-fips")]
    [InlineData("require-fips-provider")]
    public async Task Settings_of_FIPS_mode_are_refused_in_the_other_mode(string name)
    {
        await using TestHsm hsm = await TestHsm.StartAsync();

        Assert.Equal(
            Refusals.SettingOfFipsMode,
            (await hsm.Module.Cluster.ChangeSettingsAsync((await hsm.AdminAsync()).Caller, [(name, "off")], TestHsm.Cancel)).Cause
        );
    }

    [Fact]
    public async Task HSM_without_a_provider_notices_that_another_HSM_has_required_one()
    {
        await using TestHsm hsm = await TestHsm.CreateClusterAsync(ClusterMode.Fips);
        Assert.Equal([("strict-fips", "on"), ("require-fips-provider", "off")], hsm.Module.Cluster.ListPublicSettings().TakeLast(2));
        bool hasNoticed = false;
        hsm.Module.Cluster.SettingsChanged += () => hasNoticed = hsm.Module.Cluster.LacksFipsProvider;

        await hsm.WriteElsewhereAsync(Change.Put(ClusterSettings.Path, (ClusterSettings.Default with { RequireFipsProvider = true }).Write()));
        Assert.Null(await hsm.Module.FindStoreTroubleAsync(TestHsm.Cancel));

        Assert.True(hasNoticed);
    }

    [Theory]
    [InlineData("1m", "1m")]
    [InlineData("60m", "1h")]
    [InlineData("3650d", "3650d")]
    [InlineData("off", "off")]
    [InlineData("0m", null)]
    [InlineData("3651d", null)]
    [InlineData("-1d", null)]
    [InlineData(" 1d", null)]
    [InlineData("99999999999d", null)]
    [InlineData("d", null)]
    [InlineData("", null)]
    [InlineData("1y", null)]
    public void Age_is_given_in_minutes_hours_or_days(string given, string? shown)
    {
        ClusterSetting age = ClusterSetting.Find("login-age")!;
        Assert.Equal(shown, age.Change(ClusterSettings.Default, given) is { } changed ? age.Show(changed) : null);
    }
}
