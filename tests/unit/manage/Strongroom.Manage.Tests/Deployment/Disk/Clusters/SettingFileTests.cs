using System.Text.Json.Nodes;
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
}
