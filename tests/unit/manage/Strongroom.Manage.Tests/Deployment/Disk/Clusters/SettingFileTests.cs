using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class SettingFileTests : EmptyDeployment
{
    [Theory]
    [InlineData("""{"a": {"b": 1}, /* é */ "b": [2], "c": 3}""", """{"a": {"b": 1}, /* é */ "b": 7, "c": 3}""")]
    [InlineData("""{"a": {"b": 1}}""", "{\n  \"b\": 7,\"a\": {\"b\": 1}}")]
    public void WriteMember_changes_only_that_member(string before, string after)
    {
        SettingFile.WriteMember(Put("settings.json", before), "b", JsonValue.Create(7));

        Assert.Equal(after, Text("settings.json"));
    }

    [Fact]
    public void WriteAuthorities_reuses_only_an_own_file_with_the_same_certificates()
    {
        using var first = new TestAuthority("first");
        using var second = new TestAuthority("second");
        string[] own = [At("missing"), Put("first.crt", first.Pem), Put("both.crt", $"a comment\n{first.Pem}{second.Pem}")];

        var copy = SettingFile.WriteAuthorities(second.Pem, own, Layout.Customer);

        Assert.Equal(own[2], SettingFile.WriteAuthorities(first.Pem + second.Pem, own, Layout.Customer));
        Assert.NotEqual(copy, SettingFile.WriteAuthorities(first.Pem, [], Layout.Customer));
        Assert.Equal(Layout.Customer, Path.GetDirectoryName(copy));
        Assert.Equal(second.Pem, Text(copy));
    }

    [Theory]
    [InlineData("text", "contains no certificate")]
    [InlineData("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n", "can't be read")]
    public void ReadAuthorities_refuses_a_file_without_a_valid_certificate(string text, string cause) =>
        Refused(cause, () => SettingFile.ReadAuthorities(Put("ca.crt", text)));

    [Fact]
    public void WriteMember_accepts_utf16_and_trailing_commas()
    {
        File.WriteAllText(At("settings.json"), """{"a": [1,], "b": 2}""", Encoding.Unicode);

        SettingFile.WriteMember(At("settings.json"), "b", null);

        Assert.Equal("""{"a": [1,], "b": null}""", Text("settings.json"));
    }

    [Fact]
    public void ReadAuthorities_leaves_out_a_private_key()
    {
        using var authority = new TestAuthority("CA");
        var file = Put("ca.pem", $"-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n{authority.Pem}");

        Assert.Equal(authority.Pem, SettingFile.ReadAuthorities(file));
    }

    [Fact]
    public void Last_change_is_the_date_of_the_file()
    {
        var (first, second) = (Now.UtcDateTime, Now.AddDays(1).UtcDateTime);
        var setting = new HsmSetting(Layout, First, "audit");
        File.SetLastWriteTimeUtc(Put(setting.FileName), first);
        File.SetLastWriteTimeUtc(Put($"endpoint/{DeploymentRecords.FileName}"), second);

        Assert.Equal(first, SettingFile.LastChangeOf(setting));
        Assert.Equal(second, SettingFile.LastChangeOf(new DeploymentRecords(At("endpoint"))));
    }
}
