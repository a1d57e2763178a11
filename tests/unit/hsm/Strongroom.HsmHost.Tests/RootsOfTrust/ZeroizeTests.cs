using Strongroom.Faults;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;
using static Strongroom.HsmHost.RootsOfTrust.TrustedHsm;

namespace Strongroom.HsmHost.RootsOfTrust;

[SystemTest(Needs.Processes)]
public sealed class ZeroizeTests
{
    private const string Passphrase = "correct horse battery\n";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Zeroize_ends_a_serving_hsm_and_overwrites_every_key_file()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("file", ""));
        await hsm.StartAsync();
        await hsm.ActivateAsync();
        await FailsAsync(hsm.DoAsync("zeroize", "", "--hsm", "hsm-anotherhsmx"), "nothing was zeroized");
        Assert.Equal(HsmState.Active, await hsm.StateAsync());

        // Open files show what remains in the blocks after the names are deleted.
        var files = KeyFiles(hsm).Select(path => File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete)).ToList();
        Assert.True(files.Count >= 4);
        await SucceedsAsync(hsm.DoAsync("zeroize", "", "--hsm", TestHsm.Hsm, "--reason", "case opened"));
        Assert.Equal(3, await hsm.Process.ExitAsync());
        Assert.Empty(KeyFiles(hsm));
        foreach (var file in files)
        {
            var content = new byte[RandomAccess.GetLength(file)];
            Assert.Equal(content.Length, await RandomAccess.ReadAsync(file, content, 0, Cancel));
            Assert.All(content, value => Assert.Equal(0, value));
            file.Dispose();
        }

        await AssertRefusesToStartAsync(hsm, "because of: case opened");
    }

    [Fact]
    public async Task Sealed_hsm_zeroizes_itself_after_too_many_wrong_passphrases_across_restarts()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("passphrase", Passphrase));
        var settings = Path.Combine(hsm.State, "hsm.json");
        await File.WriteAllTextAsync(settings, "{ \"zeroizeAfterFailedUnseals\": 3," + (await File.ReadAllTextAsync(settings, Cancel))[1..], Cancel);
        await hsm.StartAsync();
        await WrongAsync();
        await SucceedsAsync(hsm.DoAsync("unseal", Passphrase));

        await hsm.RestartAsync();
        await WrongAsync();
        await hsm.RestartAsync();
        await WrongAsync();
        Assert.NotEmpty(KeyFiles(hsm));
        Assert.NotEqual(0, (await hsm.DoAsync("unseal", "a wrong passphrase\n")).Code);
        Assert.Equal(3, await hsm.Process.ExitAsync());
        await AssertRefusesToStartAsync(hsm, "after 3 wrong passphrases");

        Task WrongAsync() => FailsAsync(hsm.DoAsync("unseal", "a wrong passphrase\n"), "passphrase is wrong");
    }

    [Fact]
    public async Task Only_the_guess_of_a_person_counts_towards_zeroizing_and_only_once()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("passphrase", Passphrase));
        var (settings, count) = (Path.Combine(hsm.State, "hsm.json"), Path.Combine(hsm.State, "failed-unseals"));
        await File.WriteAllTextAsync(settings, "{ \"zeroizeAfterFailedUnseals\": 3," + (await File.ReadAllTextAsync(settings, Cancel))[1..], Cancel);
        await hsm.StartAsync();
        const string ThreeForms = "\uFEFFa wrong passphrase\u0301\r\n";
        (string Input, string[] Options, string Cause, int Counted)[] attempts =
        [
            ("a wrong passphrase\n", ["--unattended"], "was not sent", 0),
            (ThreeForms, ["--unattended"], "was not sent", 0),
            ("# Strongroom key share 1 of set 0123456789abcdef (2 of 3)\n", [], "add --shares", 0),
            (ThreeForms, [], "passphrase is wrong", 1),
            ("a wrong passphrase\n", [], "passphrase is wrong", 2),
            ("a wrong passphrase\n", ["--unattended"], "was not sent", 2),
        ];
        foreach (var (input, options, cause, counted) in attempts)
        {
            await FailsAsync(hsm.DoAsync("unseal", input, options), cause);
            Assert.Equal($"{counted}", File.Exists(count) ? await File.ReadAllTextAsync(count, Cancel) : "0");
        }

        await SucceedsAsync(hsm.DoAsync("unseal", Passphrase, "--unattended"));
    }

    [Fact]
    public async Task Sealed_hsm_waits_for_a_slow_disk_when_it_zeroizes_itself()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("passphrase", Passphrase));
        var (settings, gate) = (Path.Combine(hsm.State, "hsm.json"), hsm.Folder.File("gate"));
        await File.WriteAllTextAsync(settings, "{ \"zeroizeAfterFailedUnseals\": 3," + (await File.ReadAllTextAsync(settings, Cancel))[1..], Cancel);
        await File.WriteAllTextAsync(Path.Combine(hsm.State, "failed-unseals"), "2", Cancel);
        await hsm.StartAsync(HostProgram.Build(hsm.Folder.File("host"), "gated.c", ("GATE", gate)));

        await File.WriteAllTextAsync(gate, "", Cancel);
        var guess = hsm.DoAsync("unseal", "a wrong passphrase\n");
        await Waiting.UntilAsync(() => guess.IsCompleted || Directory.GetFiles(hsm.State, "zeroized*").Length > 0);

        await RealTime.PassAsync(TimeSpan.FromSeconds(3)); // longer than the second that an HSM waits after `strongroom-hsm zeroize`
        File.Delete(gate);
        await guess;
        Assert.Equal(3, await hsm.Process.ExitAsync());
        Assert.Empty(KeyFiles(hsm));
    }

    [Fact]
    public async Task Hsm_waits_for_a_slow_disk_when_an_admin_zeroizes_it()
    {
        using var folder = new TestFolder();
        var gate = folder.File("gate");
        var gated = HostProgram.Build(folder.File("host"), "gated.c", ("GATE", gate));
        await using var cluster = await TestCluster.StartAsync(2, program: number => number == 0 ? gated : []);
        var hsm = cluster.Nodes[0];
        await using var admin = await cluster.AdminAsync(hsm);

        // The disk stops when the zeroization has written its mark.
        var mark = Path.Combine(hsm.State, "zeroized");
        File.CreateSymbolicLink(gate, mark);
        var zeroizing = admin.CallAsync<ZeroizeAsAdminRequest, ZeroizeAsAdminReply>(new(hsm.Hsm), Cancel);
        await Waiting.UntilAsync(() => zeroizing.IsCompleted || File.Exists(mark));
        await RealTime.PassAsync(TimeSpan.FromSeconds(8)); // longer than the 5 seconds after which a failed HSM exits
        Assert.NotEmpty(Directory.GetFiles(hsm.State, "root.*"));
        File.Delete(gate);

        Assert.True((await zeroizing).Complete);
        Assert.Equal(3, await hsm.Process!.ExitAsync());
        Assert.Empty(Directory.GetFiles(hsm.State, "root.*").Union(Directory.GetFiles(hsm.State, "*.sealed")));
    }

    [Fact]
    public async Task Start_completes_a_zeroization_that_was_interrupted()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("file", ""));
        await File.WriteAllTextAsync(Path.Combine(hsm.State, "zeroized"), "by a test\n", Cancel);
        await AssertRefusesToStartAsync(hsm, "zeroized by a test");
    }

    private static string[] KeyFiles(TrustedHsm hsm) => [.. Directory.GetFiles(hsm.State, "*.sealed").Union(Directory.GetFiles(hsm.State, "root.*"))];

    private static async Task AssertRefusesToStartAsync(TrustedHsm hsm, string reason)
    {
        await using var process = HsmProcess.Start(["run", "--state", hsm.State]);
        Assert.Equal(3, await process.ExitAsync());
        Assert.Contains(reason, process.Log, StringComparison.Ordinal);
        Assert.Empty(KeyFiles(hsm));
    }
}
