using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Recovering;
using Strongroom.Deployment.Procedures.Reporting;
using ClusterId = Strongroom.Deployment.ClusterId;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class RecoveryLossTests : IDisposable, IProgress<ProgressReport>
{
    private readonly TemporaryDirectory _folder = new();
    private string _reported = "";

    public void Dispose() => _folder.Dispose();

    void IProgress<ProgressReport>.Report(ProgressReport value) => _reported += value.Text;

    [Theory]
    [InlineData(340, 20, false)]
    [InlineData(341, 21, false)]
    [InlineData(339, 20, true)]
    [InlineData(340, 19, true)]
    public async Task Recovery_warns_when_the_copy_lacks_commits_that_this_machine_has_seen(ulong sequence, ulong ofKms, bool warns)
    {
        var layout = new Layout(_folder.Path);
        var list = new MachineList(layout, new(ClusterId.New().Value, "FIPS", default) { Member = new("c", "192.0.2.3", "store") });
        Directory.CreateDirectory(list.Files.Folder);
        list.Notes.WriteContact(new(3, 340, 20), hasChanged: true, reached: null);

        await new RecoveryLoss(layout, list, this).CheckAsync(new(3, sequence, ofKms), ignoresBackups: false, TestContext.Current.CancellationToken);

        Assert.Equal(warns, _reported.Contains("on c lagged", StringComparison.Ordinal));
        Assert.Contains("All writes since c last reached the other machines are lost", _reported, StringComparison.Ordinal);
    }
}
