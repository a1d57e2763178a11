using System.Text;
using Strongroom.Audit;
using Strongroom.Faults;
using Strongroom.Store.Trust;
using Strongroom.Wire;
using static Strongroom.HsmHost.RootsOfTrust.TrustedHsm;

namespace Strongroom.HsmHost.RootsOfTrust;

[SystemTest(Needs.Tpm)]
public sealed class TpmTests : IAsyncDisposable
{
    private const string Passphrase = "correct horse battery\n";
    private readonly SimulatedTpm _tpm = new();
    private readonly TrustedHsm _hsm = new();
    private readonly TestShares _recovery = new(2, "ana", "ben", "cem");

    [Fact]
    public async Task Hsm_waits_for_its_tpm_and_starts_without_a_person_after_a_reboot()
    {
        await CreateAsync("tpm2");
        Assert.Equal((ulong)HsmState.Blank, (await _hsm.StartAsync()).State);
        await _hsm.StopAsync();
        _tpm.PowerOff();
        AssertSealed(await _hsm.StartAsync(), "can't be reached");
        _tpm.PowerOn();
        await _hsm.Process.WaitForAsync(_hsm.State, hsm => hsm.State == (ulong)HsmState.Blank);
    }

    [Fact]
    public async Task Recovery_shares_open_the_hsm_when_a_pcr_has_changed_or_the_tpm_was_cleared()
    {
        await CreateAsync("tpm2", "--pcrs", "0,7");
        _tpm.Extend(4);
        Assert.Equal((ulong)HsmState.Blank, (await _hsm.StartAsync()).State);

        _tpm.Extend(7);
        AssertSealed(await _hsm.RestartAsync(), "PCR 7 changed");
        await RecoverAsync();

        _tpm.Run("clear");
        AssertSealed(await _hsm.RestartAsync(), "it was cleared or replaced");
        await RecoverAsync();

        async Task RecoverAsync()
        {
            await SucceedsAsync(_hsm.DoAsync("unseal", _recovery.Enough));
            await SucceedsAsync(_hsm.DoAsync("set-root-of-trust", ""));
            Assert.Equal((ulong)HsmState.Blank, (await _hsm.RestartAsync()).State);
            Assert.Equal(2, _tpm.Entries);
        }
    }

    [Fact]
    public async Task Firmware_update_needs_no_shares_when_the_pcrs_are_released_first()
    {
        await CreateAsync("tpm2");
        await _hsm.StartAsync();
        await SucceedsAsync(_hsm.DoAsync("set-root-of-trust", "", "--pcrs", "none"));
        await _hsm.StopAsync();
        Copy(_hsm.Disk, _hsm.Folder.File("released"));
        _tpm.Extend(7);
        Assert.Equal((ulong)HsmState.Blank, (await _hsm.StartAsync()).State);
        await SucceedsAsync(_hsm.DoAsync("set-root-of-trust", "", "--pcrs", "7"));
        await _hsm.StopAsync();

        Copy(_hsm.Folder.File("released"), _hsm.Disk);
        AssertSealed(await _hsm.StartAsync(), "is not in the TPM");
    }

    [Fact]
    public async Task Disk_does_not_open_with_another_tpm()
    {
        await CreateAsync("tpm2");
        using var other = new SimulatedTpm();
        var path = Path.Combine(_hsm.State, RootFile.Item);
        var file = RootFile.Find(_hsm.State)!;
        await File.WriteAllBytesAsync(path, (file with { Tpm = file.Tpm! with { Device = other.Device } }).Encode(), TestContext.Current.CancellationToken);
        AssertSealed(await _hsm.StartAsync(), "the disk is in another machine");
    }

    [Fact]
    public async Task Rollback_of_store_and_state_directory_together_is_detected()
    {
        await CreateAsync("tpm2");
        await _hsm.StartAsync();
        await _hsm.ActivateAsync();
        await _hsm.StopAsync();
        Copy(_hsm.Disk, _hsm.Folder.File("old"));
        Assert.Equal((ulong)HsmState.Active, (await _hsm.StartAsync()).State);
        await _hsm.CreateUserAsync("newer");
        await _hsm.StopAsync();
        var counter = Assert.Single(Directory.GetFiles(_hsm.State, "counter-*.sealed"));
        File.Copy(counter, _hsm.Folder.File("counter"));

        Copy(_hsm.Folder.File("old"), _hsm.Disk);
        AssertSealed(await _hsm.StartAsync(), "was rolled back");

        // With the current counter file on the old disk, the anchor refuses the old store.
        File.Copy(_hsm.Folder.File("counter"), counter, overwrite: true);
        Assert.Contains("anchor is at", (await _hsm.RestartAsync()).Cause, StringComparison.Ordinal);
        await _hsm.Process.WaitForAsync(_hsm.State, hsm => hsm.State == (ulong)HsmState.Unaccepted);
    }

    [Theory]
    [InlineData("older disk", true)]
    [InlineData("older disk and changed PCR", true)]
    [InlineData("older disk without the counter's file", true)]
    [InlineData("disk from before the last change of the root of trust", true)]
    [InlineData("changed PCR", false)]
    public async Task Rollback_that_the_tpm_finds_needs_an_admin_begins_an_epoch_and_is_logged(string fault, bool isRollback)
    {
        await CreateAsync("tpm2");
        await _hsm.StartAsync();
        await _hsm.ActivateAsync();
        await _hsm.StopAsync();
        Copy(_hsm.Disk, _hsm.Folder.File("old"));
        await _hsm.StartAsync();
        await (Has("last change") ? SucceedsAsync(_hsm.DoAsync("set-root-of-trust", "")) : _hsm.CreateUserAsync("newer"));
        await _hsm.StopAsync();
        if (isRollback)
        {
            Copy(_hsm.Folder.File("old"), _hsm.Disk);
        }

        Array.ForEach(Has("counter's file") ? Directory.GetFiles(_hsm.State, "counter-*") : [], File.Delete);
        if (Has("PCR"))
        {
            _tpm.Extend(7);
        }

        await _hsm.StartAsync();
        await SucceedsAsync(_hsm.DoAsync("unseal", _recovery.Enough));
        if (isRollback)
        {
            // Neither a new seal nor a restart replaces the admin.
            await SucceedsAsync(_hsm.DoAsync("set-root-of-trust", ""));
            Assert.Contains("disk was rolled back", (await _hsm.RestartAsync()).Cause, StringComparison.Ordinal);
            await _hsm.Process.WaitForAsync(_hsm.State, hsm => hsm.State == (ulong)HsmState.Unaccepted);
            await using var control = _hsm.Control();
            await control.AcceptStoreAsync([new("admin", Encoding.ASCII.GetBytes(Admin), default)], TestContext.Current.CancellationToken);
        }

        var served = await _hsm.DescribeAsync();
        Assert.Equal(((ulong)HsmState.Active, isRollback ? 2ul : 1), (served.State, served.Epoch));
        await _hsm.StopAsync();
        Assert.Equal(isRollback, _hsm.Events(AuditOperation.AuditRecovery).Any(e => e.Detail.StartsWith("the disk was rolled back", StringComparison.Ordinal)));
        Assert.Equal(isRollback, _hsm.Events(AuditOperation.AcceptStore).Any(e => e.Detail.EndsWith("a rollback of the disk", StringComparison.Ordinal)));
        Assert.Equal(2, _hsm.Events(AuditOperation.Unseal).Length);
        Assert.All(_hsm.Events(AuditOperation.Start), e => Assert.EndsWith("; root of trust tpm2, PCRs 7", e.Detail, StringComparison.Ordinal));

        bool Has(string words) => fault.Contains(words, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "start")]
    [InlineData(true, "start")]
    [InlineData(false, "zeroize")]
    [InlineData(true, "zeroize")]
    public async Task Secret_that_an_interrupted_change_left_in_the_tpm_is_removed(bool wasInstalled, string next)
    {
        await CreateAsync("tpm2", "--pcrs", "none");
        var present = RootOfTrust.Of(RootOfTrustKind.Tpm2, _hsm.State, TestHsm.Hsm);
        using var root = present.OpenUnattended()!;
        var choice = RootChoice.Of(RootOfTrustKind.Tpm2, null, null, "7", default, present.Described);
        var prepared = await DescribedRootOfTrust.PrepareAsync(_hsm.State, TestHsm.Hsm, root, choice, default, default, TestContext.Current.CancellationToken);
        if (wasInstalled)
        {
            prepared.Install();
        }

        Assert.Equal(4, _tpm.Entries);
        if (next == "start")
        {
            await _hsm.StartAsync();
            Assert.Equal((ulong)HsmState.Blank, (await _hsm.RestartAsync()).State);
        }
        else
        {
            await SucceedsAsync(_hsm.DoAsync("zeroize", "", "--hsm", TestHsm.Hsm));
        }

        Assert.Equal(next == "start" ? 2 : 0, _tpm.Entries);
        Assert.Empty(Directory.GetFiles(_hsm.State, "tpm-entry-*"));
    }

    [Fact]
    public async Task Root_of_trust_is_refused_until_its_shares_were_shown()
    {
        var (other, set) = (new TestShares(2, "ana", "ben"), new[] { "--tpm", _tpm.Device, "--share-set", _recovery.WriteTo(_hsm.Folder) });
        foreach (var (root, passphrase) in new[] { ("tpm2", ""), ("tpm2+passphrase", Passphrase) })
        {
            foreach (var (shares, cause) in new[] { ("", "too few"), (_recovery.Lines[0] + _recovery.Lines[0], "too few"), (other.Enough, "belongs to set") })
            {
                await FailsAsync(_hsm.CreateAsync(root, passphrase + shares, set), cause);
            }
        }

        Assert.False(Directory.Exists(_hsm.State));
        await CreateAsync("tpm2");
        await using var sibling = new TrustedHsm();
        await FailsAsync(sibling.CreateAsync("tpm2", "", "--like", _hsm.State, "--share-set", other.WriteTo(_hsm.Folder)), "too few");
        await SucceedsAsync(sibling.CreateAsync("tpm2", "", "--like", _hsm.State));

        // The set stays the same, but from now on only its shares start the HSM.
        await _hsm.StartAsync();
        await FailsAsync(_hsm.DoAsync("set-root-of-trust", "", "--root-of-trust", "shares"), "too few");
        var request = new SetRootOfTrustRequest("shares", null, null, null, default, default, default, default);
        var refused = await Control.OwnRequests.SendAsync<SetRootOfTrustRequest, SetRootOfTrustReply>(_hsm.State, request);
        Assert.Contains("were not given", refused, StringComparison.Ordinal);
        await SucceedsAsync(_hsm.DoAsync("set-root-of-trust", _recovery.Enough, "--root-of-trust", "shares"));
        Assert.Equal(2, _tpm.Entries);
    }

    [Fact]
    public async Task Pcrs_that_measure_nothing_cause_a_warning()
    {
        _tpm.Extend(7);
        Assert.DoesNotContain("any system", await CreateAsync("tpm2"), StringComparison.Ordinal);
        await _hsm.StartAsync();
        foreach (var (pcrs, warning) in new[] { ("none", "bound to no PCR"), ("7,11", "nothing into PCR 11,"), ("17", "nothing into PCR 17,") })
        {
            Assert.Contains(warning, await SucceedsAsync(_hsm.DoAsync("set-root-of-trust", "", "--pcrs", pcrs)), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Combination_needs_both_the_passphrase_and_the_tpm_and_ignores_a_lockout()
    {
        await CreateAsync("tpm2+passphrase");
        _tpm.Run("dictionarylockout", "--setup-parameters", "--max-tries=1", "--recovery-time=9999", "--lockout-recovery-time=9999");
        _tpm.Run("nvdefine", "0x1500001", "--size=8", "--index-auth=right", "--attributes=authread|authwrite|nt=1");
        Assert.NotEqual(0, _tpm.TryRun("nvincrement", "0x1500001", "--auth=wrong").Code);
        Assert.Matches(@"inLockout:\s+1", _tpm.Run("getcap", "properties-variable"));

        Assert.Equal("waits for its passphrase", (await _hsm.StartAsync()).Cause);
        await FailsAsync(_hsm.DoAsync("unseal", "a wrong passphrase\n"), "passphrase is wrong");
        await FailsAsync(_hsm.DoAsync("unseal", "a wrong passphrase\n", "--unattended"), "was not sent");
        await SucceedsAsync(_hsm.DoAsync("unseal", Passphrase, "--unattended"));
        await _hsm.RestartAsync();
        await SucceedsAsync(_hsm.DoAsync("unseal", Passphrase));

        _tpm.Extend(7);
        Assert.Contains("PCR 7 changed", (await _hsm.RestartAsync()).Cause, StringComparison.Ordinal);
        await FailsAsync(_hsm.DoAsync("unseal", Passphrase), "PCR 7 changed");
        await SucceedsAsync(_hsm.DoAsync("unseal", _recovery.Enough, "--shares"));
        Assert.Equal(HsmState.Blank, await _hsm.StateAsync());
    }

    [Fact]
    public async Task Zeroize_removes_the_key_from_the_tpm_so_that_an_earlier_copy_does_not_start()
    {
        await CreateAsync("tpm2");
        Copy(_hsm.Disk, _hsm.Folder.File("copy"));
        _tpm.PowerOff();
        await FailsAsync(_hsm.DoAsync("zeroize", "", "--hsm", TestHsm.Hsm), "may still be in the TPM");
        Assert.False(File.Exists(Path.Combine(_hsm.State, RootFile.Item)));
        _tpm.PowerOn();
        await SucceedsAsync(_hsm.DoAsync("zeroize", "", "--hsm", TestHsm.Hsm));
        Assert.Equal(0, _tpm.Entries);

        Copy(_hsm.Folder.File("copy"), _hsm.Disk);
        AssertSealed(await _hsm.StartAsync(), "is not in the TPM");
    }

    [Fact]
    public async Task Create_is_refused_when_the_options_or_the_tpm_do_not_fit()
    {
        string[] set = ["--share-set", _recovery.WriteTo(_hsm.Folder)];
        await FailsAsync(_hsm.CreateAsync("tpm2", "", "--tpm", _tpm.Device), "needs recovery shares");
        await FailsAsync(_hsm.CreateAsync("tpm2", "", ["--tpm", _tpm.Device, "--pcrs", "7,24", .. set]), "not a list of PCRs");
        await FailsAsync(_hsm.CreateAsync("shares", "", ["--tpm", _tpm.Device, .. set]), "uses no TPM");
        _tpm.Run("changeauth", "--object-context=owner", "theirs");
        await FailsAsync(_hsm.CreateAsync("tpm2", _recovery.Enough, ["--tpm", _tpm.Device, .. set]), "owner hierarchy has no password");
        Assert.Equal(0, _tpm.Entries);
    }

    [Theory]
    [InlineData("device:/dev/tpmrm0", true)]
    [InlineData("swtpm:path=/run/tpm/socket", true)]
    [InlineData("cmd:true", false)]
    [InlineData("libother.so", false)]
    [InlineData("device:/dev/tpmrm0\n", false)]
    [InlineData("", false)]
    public void Only_devices_and_the_simulator_are_names_of_a_tpm(string text, bool isName) => Assert.Equal(isName, Tpm.TpmConnection.IsDevice(text));

    public async ValueTask DisposeAsync()
    {
        await _hsm.DisposeAsync();
        _tpm.Dispose();
    }

    private static void AssertSealed(DescribeHsmReply hsm, string cause)
    {
        Assert.Contains(cause, hsm.Cause, StringComparison.Ordinal);
        Assert.Contains("enter recovery shares", hsm.Cause, StringComparison.Ordinal);
        Assert.Equal((ulong)HsmState.Sealed, hsm.State);
    }

    private Task<string> CreateAsync(string root, params string[] options) =>
        SucceedsAsync(
            _hsm.CreateAsync(
                root,
                (root == "tpm2" ? "" : Passphrase) + _recovery.Enough,
                ["--tpm", _tpm.Device, "--share-set", _recovery.WriteTo(_hsm.Folder), .. options]
            )
        );
}
