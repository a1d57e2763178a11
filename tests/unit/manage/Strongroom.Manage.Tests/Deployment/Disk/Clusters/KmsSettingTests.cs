using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class KmsSettingTests : EmptyDeployment
{
    [Fact]
    public void Shared_members_are_read_and_written_with_the_content_of_their_cas()
    {
        Assert.Empty(KmsSetting.All(Layout));
        using var authority = new TestAuthority("CA");
        var ca = Put("ca.crt", authority.Pem);
        var members = $$"""
            "quotas":{"a":1},"proxy_addresses":{"host":"127.0.0.1:7"},"proxy_timeout_ms":2,"trail_days":3,"trail_gigabytes":4,
            "proxy_authorities":"{{ca}}","attestation_authorities":"{{ca}}"
            """;
        var before = Text(Put("kms/kms.json", $$"""{"format":1,"cluster":"c","server":"s",{{members}} }"""));
        var settings = KmsSetting.All(Layout).Concat(KmsSetting.ListTrailSettings(Layout)).ToArray();

        Assert.Equal(
            "kms/quotas kms/proxy_addresses kms/proxy_timeout_ms kms/proxy_authorities kms/attestation_authorities kms/trail_days kms/trail_gigabytes",
            string.Join(' ', settings.Select(setting => setting.Name))
        );
        Assert.Equal(["2", authority.Pem, authority.Pem, "3", "4"], settings.Skip(2).Select(setting => $"{setting.Read()}"));

        Array.ForEach(settings, setting => setting.Write(setting.Read()));
        Assert.Equal(before, Text("kms/kms.json"));

        Array.ForEach(settings, setting => setting.Write(null));
        Assert.All(settings, setting => Assert.Null(setting.Read()));
    }

    [Fact]
    public void Read_refuses_a_proxy_that_has_no_ip_address()
    {
        Put("kms/kms.json", """{"format":1,"cluster":"c","server":"s","proxy_addresses":{"a":"127.0.0.1:7","b":"name:7"}}""");

        Refused("must be an IP address", () => KmsSetting.All(Layout).Single(setting => setting.Name == "kms/proxy_addresses").Read());
    }

    [Fact]
    public void Ca_from_another_machine_is_stored_in_the_folder_of_the_kms()
    {
        using var authority = new TestAuthority("CA");
        var file = Put("kms/kms.json", """{"format":1,"cluster":"c","server":"s"}""");
        var setting = KmsSetting.All(Layout).Single(one => one.Name == "kms/proxy_authorities");

        setting.Write(authority.Pem);

        Assert.Equal(authority.Pem, (string?)setting.Read());
        Assert.Single(Directory.GetFiles(At("kms"), "ca-*.crt"));
        Assert.Equal(($"\"proxy_authorities\" in {file}", true), (setting.Title, setting.IsRestoredAsFile));
    }
}
