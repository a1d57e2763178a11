using Strongroom.Aws.Identities;
using Strongroom.Migration.Seeds;

namespace Strongroom.Manage.Tests.Migration;

public sealed class SeedRoleTests
{
    private const string Account = "111122223333";

    [Fact]
    public void Changed_seed_replaces_the_policy_and_keeps_the_role()
    {
        var first = Allowing("kms:Decrypt").AddTo(new(IdentityRecord.CurrentFormat, [Account], []));
        var role = Assert.Single(Allowing("kms:Sign").AddTo(first).AllRoles());

        Assert.Equal(first.FindRole(Account, "app").Id, role.Id);
        Assert.Contains("kms:Sign", Assert.Single(role.Policies).Document, StringComparison.Ordinal);
    }

    [Fact]
    public void Role_can_trust_one_that_is_listed_later()
    {
        const string Trust = $$"""{"Statement":{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::{{Account}}:role/ci"},"Action":"sts:AssumeRole"} }""";
        var all = SeedRole.AddAll([new("app", Trust: Trust), new("ci")], new(IdentityRecord.CurrentFormat, [Account], []));
        Assert.Equal(all.FindRole(Account, "ci").Id, Assert.Single(all.FindRole(Account, "app").TrustedIds!).Value);
    }

    private static SeedRole Allowing(string action) => new("app", Policy: $$"""{"Statement":[{"Effect":"Allow","Action":"{{action}}","Resource":"*"}]}""");
}
