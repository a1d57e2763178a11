using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Wire;
using IamRole = Strongroom.Aws.Identities.Role;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

public sealed class AppDeletionTests : ApplicationSite
{
    private WireUserKey[] _keys = [];

    public AppDeletionTests()
    {
        Site.AddUser("shop");
        Site.AddUser("heir");
        Site.AddUser("alice", Role.Admin);
        Site.Note((DeleteUserRequest request) => $"delete {request.Name} {(Role)request.Role}", new DeleteUserReply());
        Site.Note((DeleteKeyOwnerRequest request) => $"delete {request.Name} for {request.NewOwner}", new DeleteKeyOwnerReply(3));
        Site.Hsm.On((DescribeUserRequest request) => new DescribeUserReply(0, 0, (ulong)_keys.Length, _keys, false, request.NewOwner == "heir" ? _keys : []));
    }

    [Fact]
    public async Task Deletion_asks_once_for_each_loss_and_removes_only_this_application()
    {
        Kms.Create();
        Kms.AddUserWithEverything("shop");
        Kms.AddUserWithEverything("web");
        Kms.Keys = [ScriptedKms.Key("alone", false), ScriptedKms.Key("shared", true), ScriptedKms.Key("unknown")];
        var shop = Kms.Find("shop")!;
        var others = Kms.CredentialsOf(Kms.Find("web")!);
        var environment = Path.Combine(Directory.CreateDirectory(Site.Layout.Customer).FullName, "shop.env");
        File.WriteAllText(environment, "");

        await DeleteAsync(null);

        Assert.Equal("confirm alone, unknown / the KMIP scope shop-scope; approve DeleteUser shop CryptoUser; delete shop CryptoUser", Site.Calls);
        Assert.StartsWith("deleted the crypto-user shop\ndeleted the IAM user shop with", Site.Printed);
        Assert.Null(Kms.Find("shop"));
        Assert.Equal(("", others), (Kms.CredentialsOf(shop with { Keys = [] }), Kms.CredentialsOf(Kms.Find("web")!)));
        Assert.Equal(Kms.Find("web")!.Id, Assert.Single(Kms.Clients).Key);
        Assert.Equal(new RevocationMark(Start.AddSeconds(1), RevocationMark.Renewed), Applications.FindRevocation("shop"));
        Assert.False(File.Exists(environment));
        Assert.Equal(TimeSpan.FromSeconds(1), Site.Time.Passed);
    }

    [Fact]
    public async Task New_owner_gets_the_objects_and_a_new_loss_is_confirmed_again()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Site.Meanwhile = () => Kms.Keys = [ScriptedKms.Key("late", false)];

        await DeleteAsync("HEIR");

        Assert.Equal("approve DeleteKeyOwner shop HEIR CryptoUser; confirm late / ; delete shop for HEIR", Site.Calls);
        Assert.StartsWith("deleted the crypto-user shop; HEIR has got 3 of", Site.Printed);
    }

    [Theory]
    [InlineData(null, "shop owns 3 of the cluster's keys and other objects. These keys would lose their only user: 0x0000000000000001 'a'.")]
    [InlineData("SHOP", "shop can't be its own new owner.")]
    [InlineData("alice", "there is no crypto-user alice.")]
    [InlineData("nobody", "there is no crypto-user nobody.")]
    [InlineData("heir", "heir can use objects with the same label or id as these, so its programs could get the wrong one: 0x0000000000000001 'a', ")]
    public async Task Admins_are_not_asked_when_the_objects_have_no_suitable_owner(string? newOwner, string cause)
    {
        _keys = [new(1, "a"u8.ToArray(), "shop", 0), new(2, "b"u8.ToArray(), "shop", 1), new(3, "c"u8.ToArray(), "web", 0)];

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => DeleteAsync(newOwner));

        Assert.StartsWith($"Nothing was deleted: {cause}", refusal.Message);
        Assert.Equal("", Site.Calls);
    }

    [Fact]
    public async Task Application_without_a_crypto_user_is_deleted_only_after_its_scopes_and_roles_are_confirmed()
    {
        Kms.Create();
        Kms.AddUserWithEverything("web");
        var id = Kms.Find("web")!.Id;
        var client = Kms.Clients[id][0];
        Kms.Clients[id] = [client, client with { Name = "second" }, client with { Name = "third", Scope = "other" }];
        Kms.Change(all => all.WithIdentities(all.Identities()! with { Roles = [Trusting("own", id), Trusting("foreign", "AIDAOTHER")] }));
        var application = await Applications.RequireAsync("web", Cancel);
        var declined = new AppDeletion(Site.Layout, Site.Cluster, Site.Folder, Site.Time)
        {
            Confirm = (_, others) => throw new RefusalException(string.Join(", ", others)),
        };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => declined.RunAsync(application, null, Cancel));

        Assert.Equal("the KMIP scope web-scope, the KMIP scope other, the role own", refusal.Message);
        Assert.Equal((ScriptedKms.IdOf("web"), 3), (Kms.KeysOf("web"), Kms.Clients[id].Length));

        Kms.Change(all => ConsoleAccess.Revoke(all.WithIdentities(all.Identities()! with { Roles = null }), id, Start));
        var confirmed = new AppDeletion(Site.Layout, Site.Cluster, Site.Folder, Site.Time) { Confirm = (_, _) => Site.Note("confirm") };
        await confirmed.RunAsync(application, null, Cancel);

        Assert.Equal("confirm", Site.Calls);
        Assert.Null(Kms.Find("web"));
        Assert.False(ConsoleAccess.IsRevoked(Kms.Records, id, Start));

        static IamRole Trusting(string name, string user)
        {
            const string Trust = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"111122223333"},"Action":"sts:AssumeRole"}]}""";
            return new(ScriptedKms.Account, name, $"AROA{name.ToUpperInvariant()}".PadRight(20, 'A'), Start, Trust, [], 3600)
            {
                TrustedIds = new() { ["arn:aws:iam::111122223333:user/web"] = user },
            };
        }
    }

    [Fact]
    public async Task Nothing_is_deleted_when_an_IAM_user_appears_during_the_wait()
    {
        Kms.Create();
        Site.Meanwhile = () => Kms.AddUser("shop");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => DeleteAsync(null));

        Assert.Contains("created or deleted meanwhile", refusal.Message);
        Assert.Equal("approve DeleteUser shop CryptoUser", Site.Calls);
    }

    [Theory]
    [InlineData("first late", "confirm first, late / ; ")]
    [InlineData("first", "")]
    public async Task Only_a_further_loss_is_confirmed_after_the_wait(string keys, string question)
    {
        Kms.Create();
        Kms.AddUser("shop");
        Kms.Keys = [ScriptedKms.Key("first"), ScriptedKms.Key("gone")];
        Site.Meanwhile = () => Kms.Keys = [.. keys.Split(' ').Select(arn => ScriptedKms.Key(arn))];

        await DeleteAsync(null);

        Assert.Equal($"confirm first, gone / ; approve DeleteUser shop CryptoUser; {question}delete shop CryptoUser", Site.Calls);
    }

    [Fact]
    public async Task Refusal_names_no_loss_when_all_keys_are_shared()
    {
        _keys = [new(2, "b"u8.ToArray(), "shop", 1)];

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => DeleteAsync(null));

        Assert.EndsWith("shop owns 1 of the cluster's keys and other objects.", refusal.Message);
        Assert.EndsWith("Or first delete them as shop.", refusal.Remedy);
    }

    [Fact]
    public async Task Unknown_new_owner_is_refused_with_the_command_that_lists_the_users()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => DeleteAsync("nobody"));

        Assert.Contains(" user list --dir ", refusal.Remedy);
    }

    [Fact]
    public async Task Deletion_finishes_when_another_command_has_just_deleted_the_IAM_user()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Site.Hsm.On<DeleteUserRequest, DeleteUserReply>(_ =>
        {
            Kms.DeleteUser("shop");
            return new();
        });

        await DeleteAsync(null);

        Assert.Equal(RevocationMark.Renewed, Applications.FindRevocation("shop")?.Stage);
    }

    private async Task DeleteAsync(string? newOwner)
    {
        var deletion = new AppDeletion(Site.Layout, Site.Cluster, Site.Folder, Site.Time)
        {
            NewOwner = newOwner,
            Confirm = (keys, others) => Site.Note($"confirm {string.Join(", ", keys.Select(key => key.Arn))} / {string.Join(", ", others)}"),
        };
        await deletion.RunAsync(await Applications.RequireAsync("shop", Cancel), Admin, Cancel);
    }
}
