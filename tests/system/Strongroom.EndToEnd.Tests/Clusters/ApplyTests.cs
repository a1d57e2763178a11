using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary><c>strongroom apply</c> with the file of docs/operate/hsms.md.</summary>
public sealed class ApplyTests : IDisposable
{
    private readonly TestDeployment _deployment = new();
    private readonly Scratch _scratch = new();

    [Fact]
    public void Apply_shows_the_steps_of_a_file_and_then_runs_them()
    {
        var file = _scratch["deployment.json"];
        Directory.CreateDirectory(_scratch["backups"]);
        var manual = ManualPage.Examples("operate/hsms.md", "Describe a deployment").Single().Text;
        File.WriteAllText(file, manual.Replace("/mnt/backups", "backups", StringComparison.Ordinal));

        var asked = _deployment.Strongroom("apply", file);
        Assert.Equal(1, asked.ExitCode);
        Assert.Contains("keep the backups of xx-west-1", asked.Output, StringComparison.Ordinal);
        Assert.Contains("--yes", asked.Errors, StringComparison.Ordinal);
        Assert.Empty(_deployment.Status().GetProperty("hsms").EnumerateArray());

        // The second HSM has to wait until people have claimed the cluster.
        var done = _deployment.Strongroom("apply", file, "--yes");
        Assert.Contains("Activation code", done.Output, StringComparison.Ordinal);
        Assert.Contains("repeat this command", done.Errors, StringComparison.Ordinal);
        Assert.Equal("uninitialized", _deployment.OnlyHsm().GetProperty("state").GetString());
        Waiting.Until(() => _deployment.Status().GetProperty("endpoint").GetProperty("is_serving").GetBoolean(), "the endpoint serves");
        Assert.Contains("backups", _deployment.Strongroom("backup", "repository", "list").MustSucceed().Output, StringComparison.Ordinal);

        File.WriteAllText(file, manual.Replace("hsm_hour", "hsm_our", StringComparison.Ordinal));
        Assert.Contains("hsm_our", _deployment.Strongroom("apply", file, "--yes").Errors, StringComparison.Ordinal);

        File.WriteAllText(file, """{ "cluster": { "hsms": [{ "zone": "a" }] } }""");
        Assert.Contains("is as", _deployment.Strongroom("apply", file, "--yes").MustSucceed().Output, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }
}
