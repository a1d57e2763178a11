using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class HsmLauncherTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(false, false, "")]
    [InlineData(false, true, "")]
    [InlineData(true, false, "--exit-with-parent")]
    [InlineData(true, true, "--exit-with-parent --development")]
    public void Hsm_runs_in_development_mode_only_under_the_command_dev(bool endsWithParent, bool isDevelopment, string options)
    {
        var hsm = HsmId.New();
        if (isDevelopment)
        {
            DevelopmentRecord.Default.Write(_machine.Layout);
        }

        var program = HsmLauncher.Program(_machine.Layout, hsm, endsWithParent);

        Assert.Equal($"run --state {_machine.Layout.Hsm(hsm)} {options}".Trim(), string.Join(' ', program.Arguments));
        Assert.Equal((endsWithParent, _machine.Layout.ControlSocket(hsm)), (program.EndsWithParent, program.Socket));
        Assert.False(program.IsReplaceable || program.StopsByKill);
    }

    [Fact]
    public void Commands_of_the_hsm_inherit_no_variable()
    {
        var start = HsmProgram.StartInfo(["unseal"]);
        var variables = start.Environment;

        Assert.Equal((InstalledPrograms.Hsm, "unseal"), (start.FileName, Assert.Single(start.ArgumentList)));
        Assert.Equal(SystemPrograms.SearchPath, variables["PATH"]);
        Assert.Equal("C", variables["LANG"]);
        Assert.Equal(HsmLauncher.CleanEnvironment().Keys.Order(), variables.Keys.Order());
        Assert.Equal("0", variables["DOTNET_EnableDiagnostics"]);
    }

    [Fact]
    public void Hsm_gets_its_log_and_keeps_no_freed_memory_in_a_cache()
    {
        var hsm = HsmId.New();

        var program = HsmLauncher.Program(_machine.Layout, hsm);

        Assert.Equal((hsm.Value, InstalledPrograms.Hsm, _machine.Layout.HsmLog(hsm)), (program.Name, program.File, program.LogFile));
        Assert.Equal(("glibc.malloc.tcache_count=0", "/nonexistent"), (program.Environment["GLIBC_TUNABLES"], program.Environment["HOME"]));
    }
}
