using System.Text;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class ApplicationsTests : EmptyDeployment
{
    [Fact]
    public void New_password_deletes_only_the_earlier_credentials_of_its_application()
    {
        var applications = new Applications(Layout);
        Assert.False(applications.LacksAccessKey("web"));
        applications.CreatePassword("web");
        applications.AddAccessKey("web", "id", "secret");
        Assert.False(applications.LacksAccessKey("web"));
        Put(applications.BundleFileOf("web"));
        Put(applications.BundleFileOf("shop"));

        var password = Encoding.UTF8.GetString(applications.CreatePassword("web"));

        Assert.Equal("shop.bundle web.env", Names("customer"));
        Assert.Contains($"export STRONGROOM_PIN=web:{password}\n", Text("customer/web.env"), StringComparison.Ordinal);
        Assert.True(applications.LacksAccessKey("web"));
    }

    [Fact]
    public void Bundle_and_env_have_the_same_credentials()
    {
        using var authority = new TestAuthority("CA");
        var deployment = new Bundle(1, ClusterA, new string('a', 64), authority.Pem, ["127.0.0.2:2223"]);
        var applications = new Applications(Layout);
        var password = Encoding.UTF8.GetString(applications.CreatePassword("web"));
        applications.AddAccessKey("web", "id", "top secret");

        applications.WriteBundle("web", deployment);
        applications.WriteBundle("unknown", deployment);

        var expected = deployment with { Pin = $"web:{password}", AccessKeyId = "id", SecretAccessKey = "top secret" };
        Assert.True(Bundle.Read(applications.BundleFileOf("web")).IsSame(expected));
        Assert.Equal("web.bundle web.env", Names("customer"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(At("customer/web.env")));
        Assert.Equal(
            [
                Applications.SourceLine(Layout),
                $"export STRONGROOM_PIN=web:{password}",
                "export CLOUDHSM_PIN=\"$STRONGROOM_PIN\"",
                "export CLOUDHSM_ROLE=crypto-user",
                "unset AWS_SESSION_TOKEN AWS_SECURITY_TOKEN AWS_PROFILE AWS_DEFAULT_PROFILE",
                "export AWS_ACCESS_KEY_ID=id",
                "export AWS_SECRET_ACCESS_KEY='top secret'",
            ],
            File.ReadAllLines(At("customer/web.env")).Skip(1)
        );
    }

    [Theory]
    [InlineData("it's")]
    [InlineData("'quoted'")]
    public void Bundle_has_the_exact_secret_when_it_contains_quotes(string secret)
    {
        using var authority = new TestAuthority("CA");
        var applications = new Applications(Layout);
        applications.CreatePassword("web");
        applications.AddAccessKey("web", "id", secret);

        applications.WriteBundle("web", new Bundle(1, ClusterA, new string('a', 64), authority.Pem, ["127.0.0.2:2223"]));

        Assert.Equal(secret, Bundle.Read(applications.BundleFileOf("web")).SecretAccessKey);
    }

    [Fact]
    public void Application_sources_the_settings_of_clients_when_the_path_has_a_space() =>
        Assert.Equal(". '/srv/my keys/client/env'", Applications.SourceLine(new Layout("/srv/my keys")));

    [Fact]
    public void Password_is_new_and_private_until_its_files_are_deleted()
    {
        var applications = new Applications(Layout);
        var first = applications.CreatePassword("web");

        Assert.NotEqual(first, applications.CreatePassword("web"));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("customer/web.env")));

        applications.DeleteFiles("web");

        Assert.Empty(Names("customer"));
    }
}
