using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class ConsoleRightsTests
{
    private static readonly ConsoleSettings Plain = new(ConsoleSettings.CurrentFormat, "127.0.0.1:2280", 30, []);
    private static readonly ConsoleSettings WithProvider = Plain with
    {
        Provider = new("https://issuer.example", "id", "groups", "openid", [new("staff", "role")]),
    };

    [Theory]
    [InlineData(true, false, true, true)]
    [InlineData(true, true, true, false)]
    [InlineData(true, true, false, false)]
    [InlineData(false, false, true, false)]
    public void New_provider_needs_a_commit_under_approve_rights(bool isOn, bool hadProvider, bool getsProvider, bool isRefused)
    {
        var records = Setting.Write(RecordSet.Empty, RightsGain.SettingName, isOn ? "on" : null);

        var refusal = Record.Exception(() =>
            ConsoleRights.RequireApprovedProvider(records, hadProvider ? WithProvider : Plain, getsProvider ? WithProvider : Plain)
        );

        Assert.Equal(isRefused, refusal is not null);
    }
}
