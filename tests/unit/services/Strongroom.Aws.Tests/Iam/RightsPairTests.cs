namespace Strongroom.Aws.Tests.Iam;

/// <summary>The approval of one change fits no other change.</summary>
public sealed class RightsPairTests(IamWorld world) : IClassFixture<IamWorld>
{
    private static readonly string[] Kinds = ["User", "Group", "Role"];

    [Fact]
    public void Different_changes_of_one_state_have_different_texts()
    {
        world.Run("CreateUser&UserName=a");
        world.Run("CreateGroup&GroupName=a");
        world.Run($"CreateRole&RoleName=a&PolicyDocument={IamWorld.Trust}");
        world.Run("AddUserToGroup&GroupName=a&UserName=a");
        world.Run($"CreatePolicy&PolicyName=p&PolicyDocument={IamWorld.All}");
        string[] documents = [IamWorld.All, Deny("kms:*"), Deny("kms:Sign"), Deny("*")];
        List<string> changes = ["RemoveUserFromGroup&GroupName=a&UserName=a", "CreateAccessKey&UserName=a"];
        foreach (var kind in Kinds)
        {
            var policy = $"{kind}Policy&{kind}Name=a";
            world.Run($"Put{policy}&PolicyName=guard&PolicyDocument={Deny($"iam:Delete{kind}")}");
            changes.AddRange(documents.Select(document => $"Put{policy}&PolicyName=guard&PolicyDocument={document}"));
            changes.Add($"Delete{policy}&PolicyName=guard");
            changes.Add($"Put{policy}&PolicyName=p&PolicyDocument={IamWorld.All}");
            changes.Add($"Attach{policy}&PolicyArn=~policy/p");
        }

        var texts = changes.ConvertAll(TextOf);

        Assert.Distinct(texts);
        Assert.Equal(texts, changes.ConvertAll(TextOf));
    }

    [Fact]
    public void Approval_to_join_a_group_ends_when_the_group_loses_a_Deny()
    {
        const string Join = "AddUserToGroup&GroupName=b&UserName=b";
        world.Run("CreateUser&UserName=b");
        world.Run("CreateGroup&GroupName=b");
        world.Run($"PutGroupPolicy&GroupName=b&PolicyName=all&PolicyDocument={IamWorld.All}");
        world.Run($"PutGroupPolicy&GroupName=b&PolicyName=guard&PolicyDocument={Deny("kms:*")}");
        var approved = TextOf(Join);

        world.Run("DeleteGroupPolicy&GroupName=b&PolicyName=guard");

        Assert.NotEqual(approved, TextOf(Join));
    }

    private static string Deny(string action) => "{'Statement':{'Effect':'Deny','Action':'" + action + "','Resource':'*'}}";

    private string TextOf(string change)
    {
        var before = world.Api.Identities.Records.Read();
        var text = world.Run(change);
        world.Api.Identities.Records.Change(_ => before);
        return Assert.IsType<string>(text);
    }
}
