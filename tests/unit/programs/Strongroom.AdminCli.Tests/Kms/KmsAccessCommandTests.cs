using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Kms;

[Collection(typeof(AloneInProcess))]
public sealed class KmsAccessCommandTests
{
    private const string Report = """
        {"KeyArn": "arn", "KeyState": "Disabled", "Notes": ["A note."], "MissingPermissions": ["kms:A", "kms:B"],
         "Access": [{"Principal": "ann", "Through": "policy", "Actions": ["Encrypt", "Sign"], "Conditions": "by day"},
                    {"Principal": "bob", "Through": "Denied to this session", "Actions": ["Sign"]}],
         "OtherAccounts": [{"Principal": "other", "Through": "grant", "Actions": ["Verify"], "Conditions": "at night"}]}
        """;

    [Fact]
    public async Task Show_repeats_a_throttled_request()
    {
        await using var kms = new ScriptedKms();

        var printed = await kms.RunAsync("kms access show alias/a", ScriptedKms.Throttled, Report);

        Assert.Contains("ann policy by day", printed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_asks_in_the_region_of_the_key_and_prints_the_whole_report()
    {
        await using var kms = new ScriptedKms();

        var json = await kms.RunAsync("kms access show arn:aws:kms:eu-west-3:111122223333:key/1 --json", Report);
        Assert.Equal("eu-west-3", kms.Region);
        json.AssertJson(
            """
            {"key": "arn", "state": "Disabled",
             "access": [{"principal": "ann", "through": "policy", "conditions": "by day", "permissions": ["Encrypt", "Sign"], "denied": []},
                        {"principal": "bob", "through": "Denied to this session", "conditions": "", "permissions": [], "denied": ["Sign"]},
                        {"principal": "other", "through": "grant", "conditions": "at most, as denials and the other account's policies allow at night",
                         "permissions": ["Verify"], "denied": []}],
             "missing_permissions": ["kms:A", "kms:B"], "notes": ["A note."]}
            """
        );

        Assert.Equal(
            """
            principal through conditions permissions denied
            ann policy by day Encrypt, Sign
            bob Denied to this session Sign
            other grant at most, as denials and the other account's policies allow at night Verify
            2> A note.
            2> The key's state is Disabled, so it can't be used now. The list shows the permissions.
            2> Grants or KMIP clients can give more access. To see them, you need kms:A and kms:B.
            """,
            (await kms.RunAsync("kms access show alias/a", Report)).Text
        );
        Assert.Equal("""DescribeKeyAccess {"KeyId":"alias/a"}""", kms.Requests);

        var plain = await kms.RunAsync("kms access show arn:aws:kms:Mars:1:key/1", """{"KeyState": "Enabled", "Access": [], "OtherAccounts": []}""");
        Assert.Equal(("principal through conditions permissions denied", "xx-central-1"), (plain.Text, kms.Region));
    }
}
