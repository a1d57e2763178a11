using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Tests.Policies;

public sealed class ResourcePolicyTests
{
    private const string Account = "000000000001",
        Root = "arn:aws:iam::000000000001:root",
        User = "arn:aws:iam::000000000001:user/";
    private static readonly PolicyRequest Request = new("kms:Decrypt", "*", new Dictionary<string, string[]>());

    // The principals in NotPrincipal, the caller, and whether the statement denies the request.
    [Theory]
    [InlineData(new[] { User + "alice", Root }, "alice", false)]
    [InlineData(new[] { User + "alice", Root }, "bob", true)]
    [InlineData(new[] { User + "alice", Account }, "bob", true)]
    [InlineData(new[] { User + "alice" }, "alice", false)]
    [InlineData(new[] { Root }, "bob", true)]
    [InlineData(new[] { "*" }, "bob", false)]
    public void Deny_with_NotPrincipal_exempts_only_the_listed_users(string[] exempt, string caller, bool isDenied)
    {
        var policy = ResourcePolicy.Parse(
            $$"""{"Statement":[{"Effect":"Deny","NotPrincipal":{"AWS":[{{string.Join(',', exempt.Select(name => $"\"{name}\""))}}]},"Action":"*","Resource":"*"}]}""",
            4096
        );
        Assert.Equal(isDenied, policy.Decide(new Caller(Account, User + caller, "AIDA" + caller), Request).IsDenied);
    }

    [Fact]
    public void NotPrincipal_is_refused_with_Allow_and_in_trust_policies()
    {
        const string Allowing = """{"Statement":{"Effect":"Allow","NotPrincipal":"*","Action":"sts:AssumeRole"}}""";
        Assert.Throws<PolicyException>(() => ResourcePolicy.Parse(Allowing, 4096).RequireValidAsNew("kms"));
        ResourcePolicy
            .Parse("""{"Statement":{"Effect":"Deny","NotPrincipal":{"AWS":"000000000001"},"Action":"*","Resource":"*"}}""", 4096)
            .RequireValidAsNew("kms");

        // This Deny excepts everybody.
        Assert.Throws<PolicyException>(() => ResourcePolicy.Parse(Allowing.Replace("Allow", "Deny", StringComparison.Ordinal), 4096).RequireValidAsNew("kms"));
        var record = new IdentityRecord(IdentityRecord.CurrentFormat, [Account], []);
        Assert.Throws<IdentityException>(() =>
            record.WithRole(Account, "worker", Allowing.Replace("Allow", "Deny", StringComparison.Ordinal), 3600, DateTimeOffset.UnixEpoch)
        );
    }
}
