namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>These tests have a deployment of their own, because they freeze its only HSM.</summary>
public sealed class UnknownStateTests(ServedConsole console) : IClassFixture<ServedConsole>
{
    [Fact]
    public async Task Backups_are_unknown_while_the_only_hsm_does_not_answer()
    {
        console.Deployment.Strongroom("backup", "create", "--region", "xx-central-1", "--cluster", console.Cluster).MustSucceed();
        await using var tab = await console.LogInAsync();
        await ReloadUntilAsync("Backed up");
        Assert.DoesNotContain("unknown", await tab.TextAsync(), StringComparison.OrdinalIgnoreCase);
        await console.KmsAsync("admin", "CreateKey", []);
        var hsm = $"{console.Deployment.HsmPid()}";

        Programs.Run("kill", ["-STOP", hsm]).MustSucceed();
        try
        {
            await ReloadUntilAsync(@"Backups\s+Unknown");
            await tab.CheckAsync("overview-unknown");
            Assert.Contains("it is unknown whether the last backup has all keys", console.Deployment.Strongroom("status").Output, StringComparison.Ordinal);
        }
        finally
        {
            Programs.Run("kill", ["-CONT", hsm]);
        }

        // The overview can show an earlier check.
        Task ReloadUntilAsync(string pattern) =>
            Waiting.UntilAsync(async () =>
            {
                await tab.GoAsync("./");
                return System.Text.RegularExpressions.Regex.IsMatch(await tab.TextAsync(), pattern);
            });
    }
}
