using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class KeyRuleFileTests : EmptyDeployment
{
    [Fact]
    public void Own_rule_is_used_before_the_rule_for_others()
    {
        Assert.Null(KeyRuleFile.Read(Layout).FindClusterRule(ClusterA));
        Put(
            "key-rules.json",
            """
            {"format": 1,
             "clusters": {"*": {"rotate_within_days": 1, "non_extractable": true},
                          "cluster-aaaaaaaaaaa": {"rotate_within_days": 36500, "second_approver": true, "except": ["0x00000000000000AB"]}},
             "accounts": {"*": {"rotate_within_days": 2},
                          "111122223333": {"except": ["mrk-0123456789ABCDEF0123456789abcdef", "01234567-89ab-cdef-0123-456789abcdef"]}}}
            """
        );

        var file = KeyRuleFile.Read(Layout);

        var rules = new[]
        {
            file.FindClusterRule(ClusterA)!,
            file.FindClusterRule(ClusterB)!,
            file.FindAccountRule("111122223333")!,
            file.FindAccountRule("444455556666")!,
        };
        Assert.Equal(
            [
                "36500 False True 0x00000000000000ab",
                "1 True False ",
                " False False mrk-0123456789abcdef0123456789abcdef,01234567-89ab-cdef-0123-456789abcdef",
                "2 False False ",
            ],
            rules.Select(rule => $"{rule.RotateWithinDays} {rule.NonExtractable} {rule.SecondApprover} {string.Join(',', rule.Except)}")
        );
    }

    [Theory]
    [InlineData("""{"format":2}""", "only format 1")]
    [InlineData("""{"clusters":[]}""", "clusters must be a JSON object")]
    [InlineData("""{"clusters":{"111122223333":{}}}""", "is not a valid id")]
    [InlineData("""{"accounts":{"11112222333":{}}}""", "is not a valid id")]
    [InlineData("""{"accounts":{"1111222233334":{}}}""", "is not a valid id")]
    [InlineData("""{"clusters":{"cluster-aaaaaaaaaa":{}}}""", "is not a valid id")]
    [InlineData("""{"clusters":{"cluster-aaaaaaaaaaa ":{}}}""", "is not a valid id")]
    [InlineData("""{"clusters":{" cluster-aaaaaaaaaaa":{}}}""", "is not a valid id")]
    [InlineData("""{"clusters":{"*":{"except":"0x0000000000000001"}}}""", "clusters.*.except must be a list")]
    [InlineData("""{"clusters":{"*":{"except":[1]}}}""", "key references")]
    [InlineData("""{"clusters":{"*":{"except":["0x00000000000000011"]}}}""", "key references")]
    [InlineData("""{"accounts":{"*":{"except":["key/01234567-89ab-cdef-0123-456789abcdef"]}}}""", "KMS key ids")]
    [InlineData("""{"accounts":{"*":{"rotate_within_days":0}}}""", "from 1 to 36500")]
    [InlineData("""{"accounts":{"*":{"rotate_within_days":36501}}}""", "from 1 to 36500")]
    [InlineData("""{"accounts":{"*":{"non_extractable":1}}}""", "must be true or false")]
    [InlineData("""{"accounts":{"*":{"second_approver":true}}}""", "have no approvers")]
    [InlineData("""{"accounts":{"*":{"except":["0x0000000000000001"]}}}""", "KMS key ids")]
    [InlineData("""{"clusters":{"*":{"except":["0x0000000000000001","0x1"]}}}""", "key references")]
    public void Read_names_the_mistake(string text, string cause) => Refused(cause, () => KeyRuleFile.Read(Put("rules.json", text)));

    [Fact]
    public void Rules_are_checked_before_they_are_shared_and_deleted_without_a_shared_value()
    {
        var shared = WholeFileSetting.All(Layout).Single(setting => setting.Name == "key-rules.json");
        Put("key-rules.json", """{"format":2}""");
        Refused("only format 1", () => shared.Read());

        shared.Write(null);

        Assert.False(Has("key-rules.json"));
        Assert.Null(shared.Read());
    }

    [Fact]
    public void Second_approver_can_be_turned_off_for_a_cluster_with_the_longest_id()
    {
        Put("key-rules.json", """{"clusters":{"cluster-abcdefghijklmn27":{"second_approver":false}}}""");

        Assert.False(KeyRuleFile.Read(Layout).FindClusterRule("cluster-abcdefghijklmn27")!.SecondApprover);
    }
}
