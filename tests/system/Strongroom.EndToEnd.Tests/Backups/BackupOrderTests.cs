using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Backups;

[Collection(typeof(SharedDeployment))]
public sealed class BackupOrderTests(QuickstartDeployment deployment)
{
    [Fact]
    public void Backups_in_quick_succession_state_different_times()
    {
        using var scratch = new Scratch();
        string[] files = [scratch["1"], scratch["2"], scratch["3"]];
        Array.ForEach(files, file => deployment.Strongroom("backup", "create", "--out", file).MustSucceed());
        var times = Array.ConvertAll(files, file => File.ReadLines(file).First().Split(' ')[^1]);
        Assert.Equal(times.Distinct().Order(StringComparer.Ordinal), times);
    }
}
