using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Tests.Identities;

/// <summary>Policies are written with ' for " and ~ for the beginning of the account's ARNs.</summary>
public sealed class TrustPolicyTests
{
    private const string Account = "000000000001",
        GitHub = "token.actions.githubusercontent.com";

    private static readonly IdentityRecord Start = WithWorker(new(1, [Account], []) { Providers = [new(Account, "https://idp.test", "", default, [], [])] });

    [Theory]
    [InlineData("~role/worker")]
    [InlineData("~role/ci/*")]
    [InlineData("~group/staff")]
    [InlineData("~user/later")]
    [InlineData("000000000002")]
    [InlineData("AROAUNKNOWN")]
    public void Principal_must_exist(string name) =>
        Assert.All((string[])["Allow", "Deny"], effect =>
            Assert.Contains(
                $"Invalid principal in policy. These principals do not exist: {Fill(name)}",
                Refusal(Naming(effect, name)),
                StringComparison.Ordinal
            )
        );

    [Fact]
    public void Role_can_name_itself_and_keep_the_id_of_a_deleted_role()
    {
        var all = Start.WithRole(Account, "app", Naming("Allow", "~role/app','~role/ci/worker"), 3600, default);
        var role = all.FindRole(Account, "app");
        Assert.Equal([role.Id, all.FindRole(Account, "worker").Id], role.TrustedIds!.Values);

        all = Recreate(all);
        all = all.WithTrust(role, all.Show(role.Trust, role.TrustedIds), null);
        Assert.False(Decide(all).AllowsCaller);
        Assert.Empty(all.FindOutdatedTrust(all.FindRole(Account, "app")));
    }

    [Theory]
    [InlineData("Allow")]
    [InlineData("Deny")]
    public void Name_that_was_stored_without_an_id_passes_only_its_Deny_to_a_later_role(string effect)
    {
        var stored = new Role(Account, "app", "AROAAPP", default, Naming(effect, "~role/ci/worker"), [], 3600);
        var all = Start.With(stored).WithUser(Account, "unrelated", default);
        Assert.Equal(new(effect == "Deny", effect == "Allow", false), Decide(all));
        Assert.Contains("without its unique id", Assert.Single(all.FindOutdatedTrust(stored)), StringComparison.Ordinal);

        all = Recreate(all);
        Assert.Equal(new(effect == "Deny", false, false), Decide(all));
        Assert.Equal(effect == "Allow", Decide(all.WithTrust(all.FindRole(Account, "app"), stored.Trust, null)).AllowsCaller);
    }

    [Theory]
    [InlineData("idp.test", "AssumeRoleWithWebIdentity", "idp.test:ref", "^$")]
    [InlineData("idp.test", "AssumeRole", "idp.test:ref", "never call its actions")]
    [InlineData("idp.test", "AssumeRoleWithWebIdentity", "ipd.test:ref", "no token has a value")]
    [InlineData("ipd.test", "AssumeRoleWithWebIdentity", "ipd.test:ref", "do not exist")]
    public void Deny_of_tokens_must_be_able_to_apply(string issuer, string action, string key, string refusal) =>
        Assert.Matches(refusal, Refusal(ForTokens("Deny", issuer, action, key, "fork")));

    [Theory]
    [InlineData("idp.test", "groups", "ops", true)]
    [InlineData("idp.test", "groups", "*", false)]
    [InlineData("idp.test", "ref", "main", false)]
    [InlineData(GitHub, "repository_id", "42", true)]
    [InlineData(GitHub, "repository_id", "42*", false)]
    [InlineData(GitHub, "workflow", "deploy", false)]
    [InlineData("oidc.modal.com", "app_name", "deploy", false)]
    [InlineData("proidc.upbound.io", "sub", "mcp:acme/*", true)]
    [InlineData(GitHub, "sub", "repository_owner:*", false)]
    [InlineData(GitHub, "sub", "repository_owner:acme:*", true)]
    [InlineData(GitHub, "sub", "ref:refs/heads/*", false)]
    [InlineData("app.terraform.io", "sub", "organization:*", false)]
    [InlineData("app.terraform.io", "sub", "organization:acme*", false)]
    [InlineData("app.terraform.io", "sub", "organization:acme:*", true)]
    public void Allow_must_name_the_owner_of_its_tokens(string issuer, string claim, string pattern, bool isAccepted) =>
        Assert.Matches(isAccepted ? "^$" : "too many tokens", Refusal(ForTokens("Allow", issuer, "*", $"{issuer}:{claim}", pattern)));

    private static string Fill(string text) => text.Replace('\'', '"').Replace("~", $"arn:aws:iam::{Account}:", StringComparison.Ordinal);

    private static string Naming(string effect, string name) =>
        Fill($$"""{'Statement':{'Effect':'{{effect}}','Principal':{'AWS':['{{name}}']},'Action':'sts:AssumeRole'} }""");

    private static string ForTokens(string effect, string issuer, string action, string key, string pattern) =>
        Fill(
            $$"""{'Statement':{'Effect':'{{effect}}','Principal':{'Federated':'~oidc-provider/{{issuer}}'},'Action':'sts:{{action}}',"""
                + $$"""'Condition':{'StringLike':{'{{key}}':'{{pattern}}'} } } }"""
        );

    private static string Refusal(string trust) => Record.Exception(() => Start.WithRole(Account, "app", trust, 3600, default))?.Message ?? "";

    private static IdentityRecord WithWorker(IdentityRecord all) => all.WithRole(Account, "worker", Naming("Allow", Account), 3600, default, "/ci/");

    private static IdentityRecord Recreate(IdentityRecord all) => WithWorker(all.WithoutRole(all.FindRole(Account, "worker")));

    private static ResourceDecision Decide(IdentityRecord all) =>
        all.FindRole(Account, "app")
            .ReadTrust()
            .Decide(RoleSessions.CallerOf(all.FindRole(Account, "worker"), "job"), PolicyRequest.WithoutValues("sts:AssumeRole", "*"));
}
