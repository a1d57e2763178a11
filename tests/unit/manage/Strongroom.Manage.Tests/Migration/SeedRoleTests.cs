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

    private static SeedRole Allowing(string action) => new("app", Policy: $$"""{"Statement":[{"Effect":"Allow","Action":"{{action}}","Resource":"*"}]}""");
}
