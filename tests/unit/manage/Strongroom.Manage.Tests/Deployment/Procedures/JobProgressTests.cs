using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

public sealed class JobProgressTests
{
    // Each member is its number of finished rounds, or w (working), p (needs a person), x (failed) or f (finished). A "-" follows one that is away.
    // The job was opened on b. The results are the machines that may work: those whose servers may, and those where a command may.
    [Theory]
    [InlineData(JobNames.Restart, "0 0 0", "b", "abc")]
    [InlineData(JobNames.Restart, "0 f 0", "a", "ac")]
    [InlineData(JobNames.Restart, "0 f w", "c", "c")]
    [InlineData(JobNames.Restart, "0 f w-", "c", "c")]
    [InlineData(JobNames.Restart, "0 0 0-", "", "c")]
    [InlineData(JobNames.Restart, "0 f- 0", "", "")]
    [InlineData(JobNames.Restart, "p f 0", "", "ac")]
    [InlineData(JobNames.Restart, "x f 0", "", "")]
    [InlineData(JobNames.Repository, "0 1 0", "a", "a")]
    [InlineData(JobNames.Repository, "1 1 0", "c", "c")]
    [InlineData(JobNames.Repository, "1 1 0-", "b", "b")]
    [InlineData(JobNames.Repository, "0 w- 0", "a", "a")]
    [InlineData(JobNames.Repository, "1 1 x-", "", "")]
    [InlineData(JobNames.Repository, "f f 0", "c", "c")]
    [InlineData(JobNames.Shares, "0 p 0", "", "b")]
    [InlineData(JobNames.Shares, "0 0- 0", "b", "b")]
    [InlineData(JobNames.Shares, "0 f- 0", "a", "a")]
    public void Machines_work_in_turn(string job, string members, string unattended, string attended)
    {
        Assert.Equal(unattended, string.Concat("abc".Where(here => See(job, members, here).FindOwnTurn(isAttended: false) is not null)));
        Assert.Equal(attended, string.Concat("abc".Where(here => See(job, members, here).FindOwnTurn(isAttended: true) is not null)));
    }

    private static JobProgress See(string job, string members, char here) =>
        new(new(job, "id", "b", "{}"), [.. members.Split(' ').Zip("abc", (text, name) => MemberOf(text, $"{name}", name == here))]);

    private static JobMember MemberOf(string text, string name, bool isHere)
    {
        var state = text[0] switch
        {
            'w' => PartState.Working,
            'p' => PartState.NeedsPerson,
            'x' => PartState.Failed,
            'f' => PartState.Finished,
            _ => PartState.Waiting,
        };
        return new(name, name, isHere, new("", name, "id") { State = state, Rounds = text[0] == '1' ? 1 : 0 }) { Serves = !text.EndsWith('-') };
    }
}
