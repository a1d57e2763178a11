using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Files;
using Strongroom.Store.Etcd.Administration;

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

    [Theory]
    [InlineData("abc", "abc", "abc")]
    [InlineData("abc", "bc", "a")]
    [InlineData("bc", "bc", "a")]
    [InlineData("abc", "", "")]
    public void Restart_waits_until_etcd_has_a_majority_without_the_machine(string voters, string answering, string mayRestart)
    {
        Machine[] machines = [.. "abc".Select(name => new Machine($"{name}", "", "", "", "") { Hsms = [$"{name}"] })];
        var answers = answering.ToDictionary(name => $"{name}", name => new MemberStatus(name, 'b', false, 0, 0, 0));
        var view = new MemberView(answering is "" ? null : "b", [.. voters.Select(name => new ListedMember(name, $"{name}", "", false))], answers);

        Assert.Equal(mayRestart, string.Concat("abc".Where(MayRestart)));

        bool MayRestart(char here)
        {
            var seen = See(JobNames.Restart, "0 0 0", here);
            return (seen with { Members = JobRecords.AddVotes(seen.Members, machines, view) }).FindOwnTurn(isAttended: true) is not null;
        }
    }

    [Theory]
    [InlineData("1 1 0", "")]
    [InlineData("x 1 0", "ba")]
    [InlineData("1 x 1", "acb")]
    [InlineData("f f x", "c")]
    public void Continued_job_repeats_the_trials_of_all_machines(string members, string repeating) =>
        Assert.Equal(repeating, string.Concat(See(JobNames.Repository, members, 'a').ListToRepeat().Select(member => member.Hsm)));

    [Theory]
    [InlineData(JobNames.Restart, "w- f 0", "has stopped at a")]
    [InlineData(JobNames.Restart, "w f 0", null)]
    [InlineData(JobNames.Restart, "0- f 0", null)]
    [InlineData(JobNames.Repository, "0- f f", "a does not serve")]
    [InlineData(JobNames.Repository, "w- f f", "because a does not serve")]
    [InlineData(JobNames.Repository, "0- f 0", null)]
    [InlineData(JobNames.Repository, "f f f", null)]
    [InlineData(JobNames.Shares, "0 0- f-", "because b does not serve")]
    [InlineData(JobNames.Restart, "p 0 0", null)]
    public void Command_stops_waiting_for_a_machine_that_does_not_return(string job, string members, string? cause)
    {
        var view = new JobView(new("/srv/strongroom"), new Progress<ProgressReport>());
        var seen = See(job, members, 'b');
        view.RequireProgress(seen, mayAskHere: false, isPatienceOver: false);

        var stop = Record.Exception(() => view.RequireProgress(seen, mayAskHere: false, isPatienceOver: true));

        Assert.Equal(cause is null, stop is null);
        Assert.Contains(cause ?? "", stop?.Message ?? "", StringComparison.Ordinal);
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
