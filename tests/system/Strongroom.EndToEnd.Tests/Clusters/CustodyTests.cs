namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>What each person can do in a production deployment with the default answers, and what the trail says about it. The scripts are in tests/system/custody.</summary>
[Trait("Suite", "stories")]
public sealed class CustodyTests
{
    [Fact]
    public void Persons_can_do_what_the_threat_model_says_and_each_operation_is_logged() => Run("persons.sh");

    [Fact]
    public void No_command_lets_one_person_give_a_right_or_remove_a_protection() => Run("every-command.sh");

    private static void Run(string script)
    {
        using var deployment = new TestDeployment();
        using var scratch = new Scratch();
        Programs
            .Run(
                "bash",
                [Path.Combine(Programs.Repository, "tests", "system", "custody", script), deployment.Dir, scratch.Folder],
                new Dictionary<string, string> { ["PATH"] = $"{Path.Combine(Programs.Repository, "artifacts", "strongroom")}:/usr/bin:/bin" },
                within: TimeSpan.FromMinutes(20)
            )
            .MustSucceed();
    }
}
