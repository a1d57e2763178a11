using System.Security.Cryptography;
using Strongroom.Audit;
using Strongroom.Client;
using Strongroom.HsmHost.RootsOfTrust;
using Strongroom.Wire;
using static Strongroom.HsmHost.RootsOfTrust.TrustedHsm;

namespace Strongroom.HsmHost.Hardening;

/// <summary>The HSM runs from a copy of the programs, which each test replaces as an update or an attacker would. Only root's copy gets a key.</summary>
[SystemTest(Needs.Processes)]
public sealed class HandOverTests : IAsyncLifetime
{
    private const string Passphrase = "correct horse battery\n";

    private readonly TrustedHsm _hsm = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Programs => _hsm.Folder.File("programs");

    private string Program => Path.Combine(Programs, "strongroom-hsm");

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can install a program that gets a key");
        Directory.CreateDirectory(Programs, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Copy(Path.GetDirectoryName(HsmProcess.Executable)!, Programs);
        await SucceedsAsync(_hsm.CreateAsync("passphrase", Passphrase));
        await _hsm.StartAsync(Program);
        await SucceedsAsync(_hsm.DoAsync("unseal", Passphrase));
        await _hsm.ActivateAsync();
    }

    public ValueTask DisposeAsync() => _hsm.DisposeAsync();

    [Fact]
    public async Task Hsm_serves_again_without_its_passphrase_and_logs_the_program()
    {
        await _hsm.CreateUserAsync("before");
        foreach (var user in (string[])["first", "second"])
        {
            Assert.Equal(HsmState.Active, await RestartAsync());
            await _hsm.CreateUserAsync(user);
        }

        var hash = Convert.ToHexStringLower(SHA256.HashData(await File.ReadAllBytesAsync(Program, Cancel)));
        Assert.Equal(2, _hsm.Events(AuditOperation.Unseal).Count(one => one.Detail?.EndsWith(hash, StringComparison.Ordinal) == true));
        Assert.Equal(HsmState.Sealed, (HsmState)(await _hsm.RestartAsync()).State);
    }

    [Theory]
    [InlineData("chmod g+w strongroom-hsm", "users other than root can change")]
    [InlineData("chown nobody .", "users other than root can change")]
    [InlineData("ln -s /var/tmp/planted.so library.so", "users other than root can change")]
    [InlineData("rm strongroom-hsm; printf '#!/bin/sh\\necho 0.1.0' >strongroom-hsm; chmod 755 strongroom-hsm", "is older than the running")]
    [InlineData("rm strongroom-hsm; printf '#!/bin/sh\\nexit 3' >strongroom-hsm; chmod 755 strongroom-hsm", "does not start")]
    [InlineData("""sed -i 's|"zone"|"fips": {"module": "/a.so", "config": "/a.cnf"}, "zone"|' ../disk/h/hsm.json""", "another FIPS module")]
    [InlineData("echo broken >../disk/h/hsm.json", "hsm.json")]
    [InlineData("rm ../disk/h/root.sealed", "were deleted or changed")]
    public async Task Hsm_keeps_its_key_and_keeps_serving(string change, string cause)
    {
        Run($"cd '{Programs}'; {change}");

        Assert.Contains(cause, await AskAsync(Program), StringComparison.Ordinal);
        await _hsm.CreateUserAsync("afterwards");
        Assert.DoesNotContain(_hsm.Events(AuditOperation.Unseal), one => one.Detail?.Contains("handed", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task Hsm_that_needs_no_person_also_tries_the_installed_program()
    {
        await using var other = new TrustedHsm();
        await SucceedsAsync(other.CreateAsync("file", ""));
        await other.StartAsync(Program);
        await other.ActivateAsync();
        await using var control = other.Control();
        Assert.Equal("it starts without a person", await control.RestartAsync(Program, checkOnly: true, Cancel));

        Run($"cd '{Programs}'; rm strongroom-hsm; printf '#!/bin/sh\\nexit 3' >strongroom-hsm; chmod 755 strongroom-hsm");

        var refused = await Assert.ThrowsAsync<HsmRefusedException>(() => control.RestartAsync(Program, checkOnly: true, Cancel));
        Assert.Contains("does not start", refused.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Caller_cannot_choose_the_program() =>
        Assert.Contains("to no other path", await AskAsync(HsmProcess.Executable), StringComparison.Ordinal);

    // The program is a script that changes the files at the worst moment, and then runs the real program.
    [Theory]
    [InlineData("rm -r ../disk; cp -a ../old ../disk")]
    [InlineData("rm -r ../disk/store; cp -a ../old/store ../disk")]
    [InlineData("rm ../disk/h/cluster*.sealed")]
    [InlineData("""sed -i 's|hsm-testtesttes|hsm-otherothero|' ../disk/h/hsm.json""")]
    public async Task Key_opens_no_files_that_were_changed_during_the_restart(string change)
    {
        Copy(_hsm.Disk, _hsm.Folder.File("old"));
        await _hsm.CreateUserAsync("later");
        File.Move(Program, Program + ".real");
        var script = $"#!/bin/bash\ncd '{Programs}'\n[ $1 != run ] || {{ {change}; }}\nexec env -u PWD -u OLDPWD -u SHLVL -u _ ./strongroom-hsm.real \"$@\"\n";
        await File.WriteAllTextAsync(Program, script, Cancel);
        Run($"chmod 755 '{Program}'");

        Assert.Contains(await RestartAsync(), (HsmState[])[HsmState.Sealed, HsmState.Failed]);
    }

    // Opening a named pipe blocks, so the new program stops at its first file.
    [Fact]
    public async Task Key_is_in_locked_memory_before_the_first_file_is_opened()
    {
        File.Move(Program, Program + ".real");
        const string Change = "rm ../disk/h/hsm.json; mkfifo ../disk/h/hsm.json; readlink /proc/self/fd/${@: -1} >../next; mv ../next ../pipe";
        var script = $"#!/bin/bash\ncd '{Programs}'\n[ $1 != run ] || {{ {Change}; }}\nexec env -u PWD -u OLDPWD -u SHLVL -u _ ./strongroom-hsm.real \"$@\"\n";
        await File.WriteAllTextAsync(Program, script, Cancel);
        Run($"chmod 755 '{Program}'");
        var (process, pipeFile) = ($"/proc/{_hsm.Process.Id}", _hsm.Folder.File("pipe"));

        Assert.Null(await AskAsync(Program));
        await Waiting.UntilAsync(() => File.Exists(pipeFile));
        var pipe = (await File.ReadAllTextAsync(pipeFile, Cancel)).Trim();
        await Waiting.UntilAsync(() => File.ReadLines($"{process}/status").Any(IsLockedMemory) && !Directory.GetFiles($"{process}/fd").Any(IsPipe));

        Assert.StartsWith("pipe:", pipe, StringComparison.Ordinal);

        bool IsPipe(string descriptor) => new FileInfo(descriptor).LinkTarget == pipe;
        static bool IsLockedMemory(string line) => line.StartsWith("VmLck:", StringComparison.Ordinal) && !line.EndsWith(" 0 kB", StringComparison.Ordinal);
    }

    private static void Run(string line)
    {
        using var shell = System.Diagnostics.Process.Start("bash", ["-ec", line]);
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }

    private async Task<HsmState> RestartAsync()
    {
        var starts = CountStarts();
        Assert.Null(await AskAsync(Program));
        await Waiting.ForAsync(() => Task.FromResult(CountStarts()), count => count > starts);
        return (HsmState)
            (
                await _hsm.Process.WaitForAsync(_hsm.State, hsm =>
                    hsm.Counters.All(counter => counter.Name != "strongroom_restarting") && hsm.Cause != "starts"
                )
            ).State;

        int CountStarts() => _hsm.Process.Log.Split(" starts").Length;
    }

    private async Task<string?> AskAsync(string program)
    {
        await using var control = _hsm.Control();
        try
        {
            return await control.RestartAsync(program, checkOnly: false, Cancel);
        }
        catch (HsmRefusedException refused)
        {
            return refused.Cause;
        }
    }
}
