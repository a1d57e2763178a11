using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

public sealed class KeptOptionsTests
{
    private static readonly Layout Folder = new("/d");

    [Fact]
    public void Journal_keeps_each_applied_value_and_takes_the_others_from_the_last_run()
    {
        var procedure = new Procedure("restore", [])
        {
            OptionsToContinue = ["--zone", "new", "--as", "bob", "--tpm", "new"],
            KeptOptions = [new("--zone", () => true), new("--tpm", () => false), new("--pcrs", () => true)],
        };
        var earlier = new JournalEntry("restore", "", "--tpm old --pcrs 7 --zone old --as ann".Split(' '), "");

        var merged = new RepeatedOptions(procedure, earlier).Merge();

        Assert.Equal("--as bob --tpm new --zone old --pcrs 7", string.Join(' ', merged));
    }

    [Fact]
    public void Run_after_a_failure_can_leave_out_only_details_and_warns_of_them()
    {
        var procedure = new Procedure("restore", []) { OptionsToContinue = ["--zone", "b"], KeptOptions = KeptOption.OfNewHsm(() => false) };
        var earlier = new JournalEntry("restore", "", ["--zone", "a", "--tpm", "device"], "");
        var progress = new ChosenSteps();

        new RepeatedOptions(procedure, earlier).RequireComplete(Folder, progress);
        var withoutBoth = new RepeatedOptions(procedure with { OptionsToContinue = [] }, earlier);
        var refusal = Assert.Throws<RefusalException>(() => withoutBoth.RequireComplete(Folder, progress));

        Assert.StartsWith("Warning: The unfinished restore began with --tpm, which", progress.Printed);
        Assert.StartsWith("The unfinished restore began with --zone, --tpm, which", refusal.Message);
        Assert.EndsWith("restore --dir /d --zone a --tpm device", refusal.Remedy);
    }
}
