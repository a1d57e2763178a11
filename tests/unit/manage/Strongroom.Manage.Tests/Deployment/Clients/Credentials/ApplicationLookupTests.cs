using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

public sealed class ApplicationLookupTests : ApplicationSite
{
    [Fact]
    public async Task Applications_are_sorted_and_have_only_the_KMS_of_their_own_cluster()
    {
        Kms.Create();
        Kms.AddUser("Billing");
        Kms.AddUser("WEB");
        Site.AddUser("web");
        Site.AddUser("archive");
        Site.AddUser("alice", Role.Admin);

        Assert.Equal(["archive", "Billing", "web"], (await Applications.ListAsync(Cancel)).Select(application => application.Name));
        Assert.Equal("WEB", (await Applications.RequireAsync("Web", Cancel)).IamUser?.Name);
        Assert.True(await Applications.HasPersonAsync("alice", Cancel));
        Assert.False(await Applications.HasPersonAsync("web", Cancel));
        Assert.False(new ApplicationList(Site.Layout, Site.Cluster with { Cluster = "cluster-zzzzzzzzzzz" }).HasKms);
    }

    [Fact]
    public void Missing_says_what_else_has_the_name()
    {
        Kms.Create();
        Kms.AddUser("person");
        Kms.Change(all => all.WithIdentities(all.Identities()!.WithAccount("444455556666").WithUser("444455556666", "Guest", Start)));

        Assert.StartsWith("KmsUser is not an application", Applications.NotFoundError("KmsUser").Message);
        Assert.StartsWith("person is not an application", Applications.NotFoundError("person").Message);
        Assert.StartsWith("Guest is a user of the account 444455556666,", Applications.NotFoundError("guest").Message);
        Assert.StartsWith("There is no application other.", Applications.NotFoundError("other").Message);
        Assert.Contains(" app list --dir ", Applications.NotFoundError("other").Remedy);
    }

    [Fact]
    public async Task IAM_user_of_an_admin_is_not_an_application_in_any_spelling()
    {
        Kms.Create();
        Kms.Change(all => all.WithIdentities(all.Identities()!.WithUser(ScriptedKms.Account, "Alice", Start)));
        Site.AddUser("alice", Role.Admin);

        Assert.Empty(await Applications.ListAsync(Cancel));
    }

    [Fact]
    public async Task Applications_have_no_IAM_users_without_an_endpoint()
    {
        Kms.Create();
        Kms.AddUser("shop");

        new EndpointFiles(Site.Layout).Delete();

        Assert.Empty(await Applications.ListAsync(Cancel));
    }

    [Fact]
    public void Policy_allows_each_use_of_a_key_and_no_change()
    {
        Kms.Create();
        Kms.AddUser("shop");

        var policy = JsonNode.Parse(Assert.Single(Kms.Find("shop")!.Policies).Document)!;

        Assert.Equal(
            "kms:DescribeKey kms:GetPublicKey kms:Encrypt kms:Decrypt kms:ReEncrypt* kms:GenerateDataKey* kms:Sign "
                + "kms:Verify kms:GenerateMac kms:VerifyMac kms:DeriveSharedSecret kms:Encapsulate kms:Decapsulate",
            string.Join(' ', policy["Statement"]![0]!["Action"]!.AsArray().GetValues<string>())
        );
    }
}
