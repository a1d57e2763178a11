using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class JobViewTests
{
    private static readonly Layout Folder = new("/d");

    [Fact]
    public void Each_change_of_a_restart_is_shown_once()
    {
        var progress = new ChosenSteps();
        var view = new JobView(Folder, progress);
        var (a, b) = (MemberOf("a", PartState.Waiting), MemberOf("b", PartState.Waiting));
        JobMember[][] states =
        [
            [a, b with { Serves = false }],
            [a with { IsNeededByEtcd = true }, b with { IsOutsideEtcd = true }],
            [MemberOf("a", PartState.Working), b with { Serves = false }],
            [a, b],
            [MemberOf("a", PartState.Finished), b],
            [MemberOf("a", PartState.Finished), MemberOf("b", PartState.Finished)],
        ];

        Array.ForEach(states, members => view.Show(JobOf(JobNames.Restart, members)));

        Assert.Equal(
            """
            Note: a restarts when b serves. Ctrl-C leaves the job open.
            Note: a restarts when b votes in etcd. Ctrl-C leaves the job open.
            Note: a does its part
            Done: a has done its part
            Note: b does its part
            Done: b has done its part
            """,
            progress.Printed
        );
    }

    [Fact]
    public void Finding_says_where_a_job_stands_and_what_to_run()
    {
        const string Until = "Keep the old shares until every HSM has changed. ";
        var (resume, cancel) = (OwnCommand.In(Folder, "job resume", "shares"), OwnCommand.In(Folder, "job cancel", "shares"));
        var (done, asking) = (MemberOf("a", PartState.Finished), MemberOf("b", PartState.NeedsPerson));

        Assert.Empty(JobView.FindingsOf(Folder, [JobOf(JobNames.Shares, done)]));
        Expect(MemberOf("b", PartState.Waiting), FindingKind.JobOpen, "is open, and waits for b", $"{Until}To see its progress, run:\n{resume}");
        Expect(
            MemberOf("b", PartState.Failed),
            FindingKind.JobFailed,
            "has stopped at b: two ?lines",
            $"{Until}Correct that, and continue it on any machine. Or cancel it:\n{resume}\n{cancel}"
        );
        Expect(asking with { IsHere = true }, FindingKind.JobOpen, "needs a person on b: two ?lines", $"Run this in a terminal there:\n{resume}");
        Expect(
            asking,
            FindingKind.JobOpen,
            "needs a person on b: two ?lines",
            $"Run this in a terminal there:\n{OwnCommand.Elsewhere("/d", "job resume", "shares")}"
        );

        void Expect(JobMember member, FindingKind kind, string text, string remedy) =>
            Assert.Equal(
                new Finding(kind, "shares", $"the job shares {text}", remedy),
                Assert.Single(JobView.FindingsOf(Folder, [JobOf(JobNames.Shares, done, member)]))
            );
    }

    [Theory]
    [InlineData("NeedsPerson", true, true, null)]
    [InlineData("NeedsPerson", true, false, "The job upgrade needs a person on b")]
    [InlineData("NeedsPerson", false, true, "The job upgrade needs a person on b")]
    [InlineData("Waiting", false, true, null)]
    [InlineData("Waiting", true, false, null)]
    [InlineData("Working", false, true, null)]
    public void Command_ends_when_only_a_person_elsewhere_can_go_on(string state, bool isHere, bool mayAsk, string? cause)
    {
        var member = MemberOf("b", Enum.Parse<PartState>(state)) with { IsHere = isHere };
        var view = new JobView(Folder, ProgressReport.Ignored);

        var stop = Record.Exception(() => view.RequireProgress(JobOf(JobNames.Restart, member), mayAsk, isPatienceOver: true));

        Assert.Equal(cause is null, stop is null);
        Assert.StartsWith(cause ?? "", (stop as RefusalException)?.Message ?? "");
    }

    [Fact]
    public void Only_a_restart_says_that_it_waits_for_other_machines()
    {
        var progress = new ChosenSteps();
        var away = MemberOf("b", PartState.Waiting) with { Serves = false };

        new JobView(Folder, progress).Show(JobOf(JobNames.Receiver, MemberOf("a", PartState.Waiting), away));

        Assert.Equal("Note: a does its part", progress.Printed);
    }

    [Fact]
    public void Stopped_command_says_what_to_do_on_the_other_machine()
    {
        var lost = MemberOf("b", PartState.Working) with { Serves = false };
        var elsewhere = MemberOf("a", PartState.NeedsPerson);
        var own = MemberOf("b", PartState.Waiting) with { IsHere = true };

        Assert.EndsWith(OwnCommand.Elsewhere("/d", "status"), RemedyOf(JobNames.Restart, lost));
        Assert.Contains("Keep the old shares", RemedyOf(JobNames.Shares, lost));
        Assert.Contains("Keep the former one", RemedyOf(JobNames.Repository, lost));
        Assert.Contains("sends nothing to the receiver", RemedyOf(JobNames.Receiver, lost));
        Assert.Null(RemedyOf(JobNames.Restart, elsewhere, own));

        static string? RemedyOf(string job, params JobMember[] members)
        {
            var view = new JobView(Folder, ProgressReport.Ignored);
            var stop = Record.Exception(() => view.RequireProgress(JobOf(job, members), false, isPatienceOver: true));
            return stop is null ? null : Assert.IsType<RefusalException>(stop).Remedy;
        }
    }

    private static JobProgress JobOf(string name, params JobMember[] members) => new(new(name, "id", "hsm-a", "{}"), members);

    private static JobMember MemberOf(string name, PartState state) =>
        new($"hsm-{name}", name, IsHere: false, new("", $"hsm-{name}", "id") { State = state, Cause = "two\n\u001blines." });
}
