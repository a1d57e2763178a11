using System.Diagnostics;
using Strongroom.Deployment;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

public sealed class ProgramTrialTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public Task Program_that_starts_passes() => ProgramTrial.RequireStartsAsync("/bin/true", Cancel);

    [Theory]
    [InlineData("/bin/false", "it ended with exit code 1.")]
    [InlineData("/etc/passwd", "Permission denied.")]
    public async Task Program_that_does_not_start_is_refused_with_the_cause(string program, string cause)
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ProgramTrial.RequireStartsAsync(program, Cancel));

        Assert.Equal($"The installed program {program} does not start: {cause}", refusal.Message);
    }

    [Fact]
    public async Task Program_is_asked_for_its_version_and_its_first_error_is_shown()
    {
        const string Script = "#!/bin/sh\necho \"no library for $1 in $(pwd)\" >&2\necho more >&2\nexit 3\n";
        const string Write = "printf %s \"$1\" > \"$0\" && chmod +x \"$0\"";
        using var folder = new TemporaryDirectory();
        var program = folder["program"];

        // Other tests start processes. If one inherited the file while it is open for writing, it could not be run.
        using var writer = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", Write, program, Script]))!;
        await writer.WaitForExitAsync(Cancel);

        var trial = ProgramTrial.RequireStartsAsync(program, Cancel);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => trial);
        Assert.EndsWith("it ended with exit code 3. no library for --version in /.", refusal.Message);
    }
}
