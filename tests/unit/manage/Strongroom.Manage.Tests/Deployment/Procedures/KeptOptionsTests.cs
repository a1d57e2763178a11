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

    [Theory]
    [InlineData("--zone --root-of-trust", false)]
    [InlineData("--share-set --tpm --pcrs --external-key --external-key-env", true)]
    [InlineData("--fips-module --fips-config --fips-certificate", true)]
    public void Option_of_a_new_hsm_is_needed_until_the_hsm_exists(string names, bool mayBeDropped)
    {
        foreach (var name in names.Split(' '))
        {
            var killed = new JournalEntry("restore", "", [name, "value"], "") { Process = "killed" };

            Assert.True(IsRefused(killed, exists: false), name);
            Assert.False(IsRefused(killed, exists: true), name);
            Assert.Equal(!mayBeDropped, IsRefused(killed with { Process = null }, exists: false));
        }

        static bool IsRefused(JournalEntry earlier, bool exists)
        {
            var procedure = new Procedure("restore", []) { KeptOptions = KeptOption.OfNewHsm(() => exists) };
            var repeated = new RepeatedOptions(procedure, earlier);
            return Record.Exception(() => repeated.RequireComplete(Folder, new ChosenSteps())) is RefusalException;
        }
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
