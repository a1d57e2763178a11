using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Tests.Machines;

public sealed class WithdrawnTrustTests
{
    [Fact]
    public void Ended_trust_is_not_a_right_that_a_restore_deletes_again()
    {
        var role = new Aws.Identities.Role("000000000001", "app", "AROAAPP", default, "{}", [], 3600);
        Assert.Equal(RightsOf(role), RightsOf(role with { NoLongerTrusted = ["arn:aws:iam::000000000001:role/gone"] }));
    }

    private static string[] RightsOf(Aws.Identities.Role role)
    {
        var records = RecordSet.Empty.WithIdentities(new(1, [role.Account], []) { Roles = [role] });
        var stored = RecordSet.Empty.WritesTo(records).Single(write => write.Path.StartsWith("roles/", StringComparison.Ordinal));
        return [.. Withdrawals.RightsIn(stored.Path, stored.Content)];
    }
}
