using Strongroom.Files;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using static Strongroom.Hsm.Tests.Cluster.TestHsm;

namespace Strongroom.Hsm.Tests.Authentication;

public sealed class NewAdminTests
{
    private const string Password = "only-carol-knows";

    [Fact]
    public async Task Approvers_sign_the_password_and_key_that_the_newcomer_has_chosen()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();
        var key = new TestSigner(TestSigner.P256);
        byte[] own = Prepare(world.Hsm, "Newcomer", key).Value;
        Assert.Equal(-1, own.AsSpan().IndexOf(Bytes(Password)));

        Assert.Equal(Rv.FunctionRejected, (await CreateAsync(world, own)).Rv);
        Assert.EndsWith(OperationTexts.FingerprintOfNewAdmin(own), (await world.ApproveNewestAsync()).Operations, StringComparison.Ordinal);
        Assert.Equal(Rv.FunctionRejected, (await CreateAsync(world, Prepare(world.Hsm, "newcomer", key, "the-requesters").Value)).Rv);
        Assert.Equal(Rv.FunctionRejected, (await CreateAsync(world, Prepare(world.Hsm, "newcomer", new(TestSigner.Ed)).Value)).Rv);
        Assert.Equal(Outcome.Ok, await CreateAsync(world, own));
        Assert.Equal(Outcome.Ok, await CreateAsync(world, own));

        Assert.Equal(Outcome.Ok, await world.Hsm.TryLoginAsync($"newcomer:{Password}", LoginType.SecurityOfficer));
        RequestInfo other = world.Module.Approvals.Waiting.First();
        byte[] signature = key.Sign(OperationTexts.Digest(ClusterName, other.Id, other.Expires, other.Operations));
        Assert.Equal(["newcomer"], (await world.Module.Approvals.ApproveAsync(other.Id, "newcomer", signature, "", Cancel)).Value.Approvers);
    }

    [Theory]
    [InlineData("another name")]
    [InlineData("another cluster")]
    [InlineData("old")]
    [InlineData("damaged")]
    [InlineData("key in use")]
    public async Task Wrong_file_is_refused_before_admins_are_asked(string fault)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await using TestHsm other = await StartAsync();
        await world.TurnOnAsync();
        TestSigner key = fault == "key in use" ? world.Signer("admin3") : new(TestSigner.Ed);
        byte[] file = Prepare(fault == "another cluster" ? other : world.Hsm, fault == "another name" ? "mallory" : "newcomer", key).Value;
        world.Hsm.Clock.Advance(TimeSpan.FromDays(fault == "old" ? 8 : 0));
        IEnumerable<byte[]> files =
            fault == "damaged"
                ? file.Index().SelectMany(at => new[] { file[..at.Index], [.. file[..at.Index], (byte)~at.Item, .. file[(at.Index + 1)..]] })
                : [file];

        foreach (byte[] given in files)
        {
            Assert.Equal(fault == "key in use" ? Rv.ActionProhibited : Rv.ArgumentsBad, (await CreateAsync(world, given)).Rv);
        }

        Assert.Empty(world.Module.Approvals.Waiting);
    }

    [Fact]
    public async Task Admin_without_a_key_can_renew_only_their_own_credentials()
    {
        await using TestHsm hsm = await StartAsync();
        TestInstance admin = await hsm.AdminAsync();
        await hsm.Module.Users.CreateAsync(admin.Caller, "bob", Role.Admin, Bytes(AdminPassword), Cancel);

        Assert.Equal(
            Refusals.UserExists,
            (await hsm.Module.NewAdmins.CreateAsync(admin.Caller, "bob", Prepare(hsm, "bob", new(TestSigner.Ed)).Value, Cancel)).Cause
        );
        Assert.Equal(Outcome.Ok, await hsm.Module.NewAdmins.CreateAsync(admin.Caller, "admin", Prepare(hsm, "admin", new(TestSigner.Ed)).Value, Cancel));

        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"admin:{Password}", LoginType.SecurityOfficer));
        Assert.Equal(Refusals.UserExists, Prepare(hsm, "admin", new(TestSigner.Ed)).Cause);
    }

    [Fact]
    public async Task Newcomer_must_have_the_private_key()
    {
        await using TestHsm hsm = await StartAsync();
        byte[] signature = new TestSigner(TestSigner.Ed).Sign(OperationTexts.DigestOfNewAdmin(ClusterName, "carol"));

        Assert.Equal(Refusals.ChallengeWrong, hsm.Module.NewAdmins.Prepare("carol", Bytes(Password), new TestSigner(TestSigner.Ed).PublicKey, signature).Cause);
    }

    private static Outcome<byte[]> Prepare(TestHsm hsm, string name, TestSigner key, string password = Password) =>
        hsm.Module.NewAdmins.Prepare(name, Bytes(password), key.PublicKey, key.Sign(OperationTexts.DigestOfNewAdmin(ClusterName, name.ToLowerInvariant())));

    private static ValueTask<Outcome> CreateAsync(QuorumWorld world, byte[] file) =>
        world.Module.NewAdmins.CreateAsync(world.Admin.Caller, "newcomer", file, Cancel);
}
