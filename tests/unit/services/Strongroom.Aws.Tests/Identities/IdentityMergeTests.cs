using System.Text.Json;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Identities;

/// <summary>Two servers have changed the same identities. After merging, both have the combined result.</summary>
public sealed class IdentityMergeTests
{
    private const string Account = "000000000001",
        Anything = """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""",
        Nothing = """{"Statement":{"Effect":"Deny","Action":"*","Resource":"*"}}""",
        Trust = """{"Statement":{"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole"}}""";
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly AccessKey First = new("AKIAFIRST", "1", Now),
        Second = new("AKIASECOND", "2", Now);

    // Alice has one access key and one policy and is a member of a group. There is one role.
    private static readonly IdentityRecord Common = With(
        new IdentityRecord(IdentityRecord.CurrentFormat, [Account], [])
            .WithUser(Account, "alice", Now)
            .WithUser(Account, "bob", Now)
            .WithGroup(Account, "readers")
            .WithRole(Account, "worker", Trust, 3600, Now),
        record => record.WithKey(Alice(record), First),
        record => record.WithPolicy(Alice(record), new UserPolicy("old", Anything)),
        record => Members(record, "alice"),
        record => record.WithPolicies(record.FindRole(Account, "worker"), [new UserPolicy("old", Anything)])
    );

    [Fact]
    public void Deleted_access_key_stays_deleted_when_another_server_changed_the_user() =>
        BothWays(
            record => record.WithoutKey(First.Id),
            record => With(record, one => one.WithPolicy(Alice(one), new UserPolicy("new", Anything)), one => one.WithKey(Alice(one), Second)),
            joined =>
            {
                Assert.Equal([Second.Id], Alice(joined).Keys.Select(key => key.Id));
                Assert.Equal(["new", "old"], Alice(joined).Policies.Select(policy => policy.Name).Order());
            }
        );

    [Fact]
    public void Deleted_user_role_or_group_stays_deleted_when_another_server_changed_it() =>
        BothWays(
            record =>
                With(
                    record,
                    one => one.WithoutUser(Alice(one)),
                    one => one.WithoutRole(one.FindRole(Account, "worker")),
                    one => one.WithoutGroup(one.FindGroup(Account, "readers"))
                ),
            record =>
                With(
                    record,
                    one => one.WithKey(Alice(one), Second),
                    one => one.WithTrust(one.FindRole(Account, "worker"), Trust, 7200),
                    one => Members(one, "alice", "bob")
                ),
            joined =>
            {
                Assert.Equal(["bob"], joined.Users.Select(user => user.Name));
                Assert.Empty(joined.AllRoles());
                Assert.Empty(joined.AllGroups());
            }
        );

    [Fact]
    public void Removed_policy_or_membership_is_not_restored() =>
        BothWays(
            record =>
                With(
                    record,
                    one => one.WithPolicies(Alice(one), IdentityChanges.RemovePolicy(Alice(one).Policies, "old")),
                    one => Members(one),
                    one => one.WithPolicies(one.FindRole(Account, "worker"), [])
                ),
            record =>
                With(
                    record,
                    one => one.WithPolicy(Alice(one), new UserPolicy("old", Nothing)),
                    one => Members(one, "alice", "bob"),
                    one => one.WithTrust(one.FindRole(Account, "worker"), null, 7200)
                ),
            joined =>
            {
                Assert.Empty(Alice(joined).Policies);
                Assert.Equal(["bob"], joined.FindGroup(Account, "readers").Members);
                Assert.Equal((0, 7200), (joined.FindRole(Account, "worker").Policies.Length, joined.FindRole(Account, "worker").LongestSession));
            }
        );

    [Fact]
    public void New_user_does_not_inherit_the_groups_of_a_deleted_user_with_the_same_name() =>
        BothWays(
            record => record.WithoutUser(record.FindUser(Account, "bob")).WithUser(Account, "bob", Now),
            record => Members(record, "alice", "bob"),
            joined => Assert.Equal(["alice"], joined.FindGroup(Account, "readers").Members)
        );

    [Fact]
    public void Users_and_roles_that_were_created_twice_are_merged() =>
        BothWays(
            record =>
                With(
                    record,
                    one => one.WithUser(Account, "carol", Now),
                    one => one.WithKey(one.FindUser(Account, "carol"), First with { Id = "AKIATHIRD" }),
                    one => one.WithRole(Account, "reader", Trust, 3600, Now),
                    one => Members(one, "alice", "carol")
                ),
            record =>
                With(
                    record,
                    one => one.WithUser(Account, "carol", Now),
                    one => one.WithKey(one.FindUser(Account, "carol"), Second),
                    one => one.WithRole(Account, "reader", Trust, 3600, Now)
                ),
            joined =>
            {
                Assert.Equal(["AKIASECOND", "AKIATHIRD"], Assert.Single(joined.Users, user => user.Name == "carol").Keys.Select(key => key.Id).Order());
                Assert.Single(joined.AllRoles(), role => role.Name == "reader");
                Assert.Equal(["alice", "carol"], joined.FindGroup(Account, "readers").Members.Order());
            }
        );

    [Fact]
    public void Merging_again_changes_nothing()
    {
        var (one, other) = (Common.WithoutKey(First.Id), Common.WithUser(Account, "carol", Now));
        var joined = IdentityMerge.Join(Common, one, other);
        Assert.Equal(JsonOf(joined), JsonOf(IdentityMerge.Join(one, one, joined)));
        Assert.Equal(JsonOf(joined), JsonOf(IdentityMerge.Join(joined, joined, joined)));
    }

    private static string JsonOf(IdentityRecord record) => JsonSerializer.Serialize(record, IdentityJson.Default.IdentityRecord);

    private static void BothWays(Func<IdentityRecord, IdentityRecord> one, Func<IdentityRecord, IdentityRecord> other, Action<IdentityRecord> check)
    {
        check(IdentityMerge.Join(Common, one(Common), other(Common)));
        check(IdentityMerge.Join(Common, other(Common), one(Common)));
    }

    private static IdentityRecord With(IdentityRecord record, params Func<IdentityRecord, IdentityRecord>[] changes) =>
        changes.Aggregate(record, (changed, change) => change(changed));

    private static User Alice(IdentityRecord record) => record.FindUser(Account, "alice");

    private static IdentityRecord Members(IdentityRecord record, params string[] names) =>
        record.With(record.FindGroup(Account, "readers") with { Members = names });
}
