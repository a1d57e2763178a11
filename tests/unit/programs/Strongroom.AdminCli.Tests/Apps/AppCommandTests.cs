using Strongroom.AdminCli.Apps;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Apps;

[Collection(typeof(AloneInProcess))]
public sealed class AppCommandTests
{
    private const string Arn = "arn:aws:kms:xx-west-1:111122223333:key/k1";

    private static readonly UsableKey Key = new(Arn, ["alias/a", "alias/b"], "Enabled", ["A", "B", "C"], ["policy"], "by day");
    private static readonly WireUser CryptoUser = new("web", 2, false, false, false);
    private static readonly User IamUser = new("111122223333", "web", "id", default, [], []);

    [Theory]
    [InlineData("a", 31, true)]
    [InlineData("a", 32, false)]
    [InlineData("a-", 64, true)]
    [InlineData("a-", 65, false)]
    [InlineData("_-", 2, true)]
    [InlineData("-a", 2, false)]
    [InlineData("a,b", 3, false)]
    [InlineData("a b", 3, false)]
    public void Name_with_a_hyphen_may_be_longer(string start, int length, bool isValid) =>
        Assert.Equal(isValid ? null : typeof(RefusalException), Record.Exception(() => AppCommand.RequireValidName(start.PadRight(length, 'x')))?.GetType());

    [Fact]
    public async Task Show_prints_each_credential_and_key()
    {
        var password = new Credential("password", "web")
        {
            State = "ending",
            LastUsed = DateTimeOffset.UnixEpoch,
            Ends = DateTimeOffset.UnixEpoch.AddDays(1),
        };
        Cell[][] credentials = [AppListCommands.RowOf(password), AppListCommands.RowOf(new Credential("access key", "AKIA"))];
        Cell[][] hsmKeys = [AppListCommands.RowOf(new WireUserKey(255, "label"u8.ToArray(), "owner", 2))];
        Cell[][] kmsKeys = [AppListCommands.RowOf(Key), AppListCommands.RowOf(Key with { Aliases = [], Operations = ["A", "B", "C", "D"] })];
        var application = new Application("web", CryptoUser, IamUser);

        Assert.Equal(
            """
            credential name state last used ends
            password web ending 1970-01-01 00:00:00Z 1970-01-02 00:00:00Z
            access key AKIA active
            HSM key label owner other users
            0x00000000000000ff label owner 2
            KMS key aliases state through operations conditions
            xx-west-1 k1 alias/a, alias/b Enabled policy A, B, C by day
            xx-west-1 k1 Enabled policy A, B, C and 1 more by day
            2> The list lacks the keys of the roles that it can assume.
            """,
            (await ShowAsync("", application, credentials, hsmKeys, kmsKeys)).Text
        );
        (await ShowAsync("--json", application, credentials[..1], hsmKeys, kmsKeys[1..])).AssertJson(
            $$"""
            {"application": "web",
             "credentials": [{"credential": "password", "name": "web", "state": "ending", "last_used": "1970-01-01T00:00:00Z", "ends": "1970-01-02T00:00:00Z"}],
             "hsm_keys": [{"hsm_key": "0x00000000000000ff", "label": "label", "owner": "owner", "other_users": 2}],
             "kms_keys": [{"kms_key": "{{Arn}}", "aliases": [], "state": "Enabled", "through": ["policy"], "operations": ["A", "B", "C", "D"],
                           "conditions": "by day"}]}
            """
        );
    }

    [Fact]
    public async Task Show_leaves_out_the_keys_of_a_user_that_the_application_lacks()
    {
        Assert.Equal(
            "web has no credential.\nIt can use no secret or private key in the HSMs.",
            (await ShowAsync("", new("web", CryptoUser, null), [], [], [])).Text
        );
        Assert.Equal("web has no credential.\n\nIt can use no KMS key.\n", (await ShowAsync("", new("web", null, IamUser), [], [], [])).Results);
    }

    [Fact]
    public async Task Delete_shows_what_loses_its_only_user()
    {
        Assert.Equal(
            $"""
            These KMS keys stay, but without web only their administrators can use them:
            KMS key aliases other users
            {Arn} alias/a, alias/b not checked
            2> Delete web? [y/N]
            """,
            (await Printed.OfAsync(() => AppEndCommands.Confirm("web", [Key], [], isConfirmed: false), "yes\n")).Text
        );
        Assert.Equal(
            "These stay with their keys, but web may be their only user: a, b.",
            (await Printed.OfAsync(() => AppEndCommands.Confirm("web", [], ["a", "b"], isConfirmed: true))).Text
        );
    }

    private static Task<Printed> ShowAsync(string options, Application application, Cell[][] credentials, Cell[][] hsmKeys, Cell[][] kmsKeys) =>
        Printed.OfAsync(() => AppListCommands.Print(RealCommands.Root.Parse($"app show web {options}"), application, credentials, hsmKeys, kmsKeys));
}
