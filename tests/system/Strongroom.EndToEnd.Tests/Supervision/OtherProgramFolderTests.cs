using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Supervision;

/// <summary>A release is unpacked beside the one that runs.</summary>
public sealed class OtherProgramFolderTests
{
    [Fact]
    public void Up_and_hsm_restart_replace_the_programs_of_another_folder()
    {
        using var scratch = new Scratch();
        using var deployment = new QuickstartDeployment();
        var (hsm, before) = (deployment.OnlyHsm().GetProperty("hsm").GetString()!, deployment.HsmPid());

        RunFrom("second", "up");
        Assert.Single(RunningProcesses.With(scratch["second/strongroom"], "serve", deployment.Dir));
        Assert.Equal(before, deployment.HsmPid());

        RunFrom("third", "hsm", "restart", hsm);
        Assert.Equal([deployment.HsmPid()], RunningProcesses.With(scratch["third/strongroom-hsm"]));

        deployment.Strongroom("stop").MustSucceed();
        Directory.Delete(scratch["third"], recursive: true);
        Assert.Contains("third/strongroom, which no longer exists", deployment.Strongroom("doctor").Errors, StringComparison.Ordinal);

        void RunFrom(string folder, params string[] command)
        {
            Programs.Run("cp", ["-a", Path.Combine(Programs.Repository, "artifacts", "strongroom"), scratch[folder]]).MustSucceed();
            Programs.Run(scratch[$"{folder}/strongroom"], [.. command, "--dir", deployment.Dir]).MustSucceed();
        }
    }
}
