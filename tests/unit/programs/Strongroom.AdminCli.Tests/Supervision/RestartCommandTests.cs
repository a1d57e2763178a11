using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Supervision;

[Collection(typeof(AloneInProcess))]
public sealed class RestartCommandTests
{
    [Theory]
    [InlineData(HsmState.Active, "active", 0)]
    [InlineData(HsmState.Failed, "failed", 1)]
    public async Task Restart_shows_the_status_and_fails_when_the_hsm_is_not_back(HsmState after, string word, int code)
    {
        await using var machine = new AnsweringMachine();
        var hsm = machine.Add();
        hsm.On<RestartRequest, RestartReply>(request =>
        {
            if (!request.CheckOnly)
            {
                hsm.Enter(after);
                File.SetLastWriteTimeUtc(hsm.SocketFile, DateTime.UtcNow.AddHours(1));
            }

            return new("");
        });

        var printed = await Printed.RunAsync(machine.Layout.Root, $"hsm restart {hsm.Name}");

        Assert.Equal(code, printed.Code);
        Assert.Contains($"\n{hsm.Name} {AnsweringMachine.ClusterName} {word} ", printed.Text, StringComparison.Ordinal);
        Assert.Contains($"Restarting {hsm.Name}", printed.Errors, StringComparison.Ordinal);
    }
}
