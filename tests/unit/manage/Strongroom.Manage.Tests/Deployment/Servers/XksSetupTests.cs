using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Servers;

public sealed class XksSetupTests
{
    private static readonly XksStores Stores = new(new Layout("/srv"), TimeProvider.System);
    private static readonly XksStore Store = new(
        "/kms/xks/v1",
        [new XksCredential("ID", "secret", DateTimeOffset.UnixEpoch)],
        ["a"],
        ["arn:aws:iam::1:user/x"]
    );

    /// <summary>A store that gets another key must not open to everybody.</summary>
    [Fact]
    public void Settings_that_are_not_given_stay_unchanged()
    {
        Assert.Equivalent(Store with { Keys = ["b"] }, Stores.With(Store, ["b"], []));
        Assert.Equivalent(Store with { Principals = ["*"] }, Stores.With(Store, [], ["*"]));
    }

    /// <summary>A new password must not open the proxy to clients without a certificate.</summary>
    [Fact]
    public void Serve_keeps_the_client_authority_unless_it_is_named()
    {
        var old = new XksRecord(XksRecord.CurrentFormat, "cluster-1", "127.0.0.1:1", "c", "k", "user", "password")
        {
            ClientAuthority = "/ca.crt",
            ClientName = "aws",
        };
        Assert.Equal(("/ca.crt", "aws"), XksSetup.ClientsOf(old, null, null));
        Assert.Equal(("/other.crt", "aws"), XksSetup.ClientsOf(old, "/other.crt", null));
        Assert.Equal(("/ca.crt", "other"), XksSetup.ClientsOf(old, null, "other"));
        Assert.Equal(("/ca.crt", null), XksSetup.ClientsOf(old, null, ""));
        Assert.Equal((null, null), XksSetup.ClientsOf(old, "", null));
        Assert.Equal((null, null), XksSetup.ClientsOf(null, null, null));
        Assert.Throws<RefusalException>(() => XksSetup.ClientsOf(null, null, "aws"));
        Assert.Throws<RefusalException>(() => XksSetup.ClientsOf(old, "", "aws"));
    }

    [Fact]
    public void A_store_whose_last_credential_was_removed_gets_a_new_one() => Assert.Single(Stores.With(Store with { Credentials = [] }, [], []).Credentials);

    [Theory]
    [InlineData("a label")]
    [InlineData("a/b")]
    [InlineData("")]
    public void Key_names_that_AWS_cannot_use_are_refused(string label) => Assert.Throws<RefusalException>(() => Stores.With(Store, [label], []));

    [Fact]
    public void A_store_without_keys_is_refused() => Assert.Throws<RefusalException>(() => Stores.With(Store with { Keys = [] }, [], []));
}
