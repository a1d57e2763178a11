using Strongroom.Deployment.Processes;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class ConsoleProgramTests : EmptyDeployment
{
    [Fact]
    public void Console_has_a_process_and_a_log_of_its_own_while_its_settings_exist()
    {
        Assert.Empty(ConsoleProgram.ListIfEnabled(Layout));
        Put(ConsoleProgram.SettingsFile(Layout), "{}");

        Assert.Equal($"console: console run --dir {Layout.Root} > {At("console.log")}", Describe(Assert.Single(ConsoleProgram.ListIfEnabled(Layout))));
        Assert.Equal($"servers: serve --dir {Layout.Root} > {At("servers.log")}", Describe(ServersProgram.Program(Layout)));

        static string Describe(ChildProgram program)
        {
            Assert.True(program.IsReplaceable);
            Assert.Equal(program.Arguments, program.Identity);
            Assert.Equal(Environment.GetEnvironmentVariable("PATH"), program.Environment.GetValueOrDefault("PATH"));
            return $"{program.Name}: {string.Join(' ', program.Arguments)} > {program.LogFile}";
        }
    }
}
