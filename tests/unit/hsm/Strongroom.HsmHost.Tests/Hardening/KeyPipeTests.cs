namespace Strongroom.HsmHost.Hardening;

public sealed class KeyPipeTests
{
    private const int CloseOnExec = 0x80000;

    [Fact]
    public void Fill_returns_a_pipe_that_no_child_process_inherits()
    {
        using var pipe = KeyPipe.CreateWithKey(new byte[32], "text");

        // See proc_pid_fdinfo(5). The flags are octal.
        var flags = File.ReadLines($"/proc/self/fdinfo/{pipe.DangerousGetHandle()}").Single(line => line.StartsWith("flags:", StringComparison.Ordinal));
        Assert.Equal(CloseOnExec, Convert.ToInt32(flags["flags:".Length..].Trim(), 8) & CloseOnExec);
    }
}
