using System.Net;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.HsmHost.Tampering;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Backups;

/// <summary>A backup is restored into a new HSM, because the old one's host is lost.</summary>
[SystemTest(Needs.Processes)]
public sealed class RestoreTests(BackedUpHsm lost) : IClassFixture<BackedUpHsm>, IAsyncLifetime
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private readonly TestFolder _folder = new();
    private readonly IPAddress _address = TestHsm.RandomLoopback();
    private HsmProcess? _hsm;

    private string State => _folder.File("new");

    private HsmProcess Hsm => _hsm!;

    private static byte[] Passphrase => Encoding.UTF8.GetBytes(BackedUpHsm.Passphrase);

    private static byte[] Admin => Encoding.ASCII.GetBytes(BackedUpHsm.Admin);

    public async ValueTask InitializeAsync()
    {
        await TestHsm.CreateAsync(State, _address);
        _hsm = await HsmProcess.RunAsync(State);
        await using var control = Control();
        await TestHsm.CertifyAsync(control);
    }

    public async ValueTask DisposeAsync()
    {
        await Hsm.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Restored_HSM_serves_the_backup_after_an_admin_accepts_it()
    {
        await using var control = Control();
        await control.RestoreAsync(lost.Backup, Passphrase, "", Cancel);
        var waiting = await control.DescribeAsync(Cancel);
        Assert.Equal((ulong)HsmState.Unaccepted, waiting.State);
        Assert.Contains("restored from a backup", waiting.Cause, StringComparison.Ordinal);

        // The HSM still waits after a restart, because no admin has accepted the store.
        await RestartAsync();
        await Hsm.WaitForAsync(State, at => at.State == (ulong)HsmState.Unaccepted);
        await using var again = Control();
        await Assert.ThrowsAsync<HsmRefusedException>(() => again.AcceptStoreAsync([new("admin", "not the password"u8.ToArray(), default)], Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => again.AcceptStoreAsync([new("kept", "userpassword"u8.ToArray(), default)], Cancel));
        var accepted = await again.AcceptStoreAsync([new("admin", Admin, default)], Cancel);
        Assert.Equal((lost.Made.Epoch, lost.Made.Sequence, lost.Made.Epoch + 1), (accepted.Epoch, accepted.Sequence, accepted.NewEpoch));
        await AssertServesAsync();

        // The acceptance is still valid after a restart, and it can't be repeated.
        await RestartAsync();
        var serving = await Hsm.WaitForAsync(State, at => at.State is (ulong)HsmState.Active or (ulong)HsmState.Unaccepted);
        Assert.Equal(((ulong)HsmState.Active, accepted.NewEpoch), (serving.State, serving.Epoch));
        await using var after = Control();
        await Assert.ThrowsAsync<HsmRefusedException>(() => after.AcceptStoreAsync([new("admin", Admin, default)], Cancel));
    }

    [Fact]
    public async Task HSM_program_passes_the_passphrase_to_the_HSM()
    {
        var (wrong, said) = await HsmProcess.DoAsync(["restore", "--state", State, "--backup", lost.Backup, "--passphrase-stdin"], "not the passphrase\n");
        Assert.Equal((1, true), (wrong, said.Contains("passphrase is wrong", StringComparison.Ordinal)));
        var (right, error) = await HsmProcess.DoAsync(
            ["restore", "--state", State, "--backup", lost.Backup, "--passphrase-stdin"],
            BackedUpHsm.Passphrase + "\n"
        );
        Assert.True(right == 0, error);
        await Hsm.WaitForAsync(State, at => at.State == (ulong)HsmState.Unaccepted);
        Assert.DoesNotContain(BackedUpHsm.Passphrase, Hsm.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_opens_only_with_the_passphrase()
    {
        var bytes = await File.ReadAllBytesAsync(lost.Backup, TestContext.Current.CancellationToken);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(lost.Backup));
        Assert.StartsWith(
            $"strongroom-backup 1 {TestHsm.Cluster} {TestHsm.Hsm} NON_FIPS passphrase ",
            Encoding.ASCII.GetString(bytes, 0, 100),
            StringComparison.Ordinal
        );
        foreach (var text in (string[])["users/", "crypto-user", "objects/", "BEGIN CERTIFICATE", "admin"])
        {
            Assert.Equal(-1, bytes.AsSpan().IndexOf(Encoding.ASCII.GetBytes(text)));
        }

        await using var control = Control();
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.RestoreAsync(lost.Backup, "not the passphrase"u8.ToArray(), "", Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.RestoreAsync(lost.Backup, default, Path.Combine(State, "root.key"), Cancel));
        Assert.Equal((ulong)HsmState.Blank, (await control.DescribeAsync(Cancel)).State);
    }

    [Fact]
    public async Task Changed_truncated_or_extended_backup_is_refused_and_the_HSM_stays_blank()
    {
        await using var control = Control();
        var length = new FileInfo(lost.Backup).Length;
        var copy = _folder.File("changed");
        Action[] changes =
        [
            () => FileTampering.Truncate(copy, length - 1),
            () => FileTampering.Truncate(copy, length / 2),
            () => File.AppendAllText(copy, "x"),
            () => FileTampering.Flip(copy, length - 10, 0),
            () => FileTampering.Flip(copy, length * 2 / 3, RandomNumberGenerator.GetInt32(8)),
            () => FileTampering.Flip(copy, 30, 0), // the cluster's name in the first line
        ];
        foreach (var change in changes)
        {
            File.Copy(lost.Backup, copy, overwrite: true);
            change();
            await Assert.ThrowsAsync<HsmRefusedException>(() => control.RestoreAsync(copy, Passphrase, "", Cancel));
            Assert.Equal((ulong)HsmState.Blank, (await control.DescribeAsync(Cancel)).State);
        }

        await control.RestoreAsync(lost.Backup, Passphrase, "", Cancel);
        Assert.Equal((ulong)HsmState.Unaccepted, (await control.DescribeAsync(Cancel)).State);
    }

    [Fact]
    public async Task A_backup_overwrites_no_file_and_is_not_restored_into_an_HSM_that_has_a_cluster()
    {
        await using var control = Control();
        await control.RestoreAsync(lost.Backup, Passphrase, "", Cancel);
        await control.AcceptStoreAsync([new("admin", Admin, default)], Cancel);
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.BackupAsync(lost.Backup, Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.BackupAsync("relative.backup", Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.BackupAsync(_folder.File("no-such-folder/x"), Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.RestoreAsync(lost.Backup, Passphrase, "", Cancel));

        // The restored store can be backed up, under this HSM's own root of trust.
        var own = _folder.File("own.backup");
        Assert.True((await control.BackupAsync(own, Cancel)).Records >= lost.Made.Records);
        Assert.False(File.Exists(own + ".new"));
    }

    [Fact]
    public async Task Files_in_a_backup_are_restored_completely_and_overwrite_nothing()
    {
        await using var control = Control();
        await control.RestoreAsync(lost.Backup, Passphrase, "", Cancel);
        await control.AcceptStoreAsync([new("admin", Admin, default)], Cancel);
        var (own, large, empty) = (_folder.File("own.backup"), _folder.File("large"), _folder.File("empty"));
        var content = RandomNumberGenerator.GetBytes(3 << 20);
        await File.WriteAllBytesAsync(large, content, Cancel);
        await File.WriteAllBytesAsync(empty, [], Cancel);
        var refused = await Assert.ThrowsAsync<HsmRefusedException>(() =>
            control.BackupAsync(own, _folder.File("no-store"), [new("kms/gone", _folder.File("gone"))], Cancel)
        );
        Assert.Contains("gone", refused.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(own));
        Assert.Equal(0UL, (await control.BackupAsync(own, _folder.File("no-store"), [new("kms/large", large), new("empty", empty)], Cancel)).KmsRecords);
        Assert.Equal(-1, (await File.ReadAllBytesAsync(own, Cancel)).AsSpan().IndexOf(content.AsSpan(0, 100)));

        var state = _folder.File("third");
        await TestHsm.CreateAsync(state, TestHsm.RandomLoopback());
        await using var hsm = await HsmProcess.RunAsync(state);
        await using var third = new ControlClient(Path.Combine(state, "control.sock"));
        await TestHsm.CertifyAsync(third);
        string[] restore =
        [
            "restore",
            "--state",
            state,
            "--backup",
            own,
            "--root-key",
            Path.Combine(State, "root.key"),
            "--kms-files",
            _folder.File("back"),
            "--kms-store",
        ];
        var (code, error) = await HsmProcess.DoAsync([.. restore, large]);
        Assert.True(code == 1 && error.Contains("has its records at", StringComparison.Ordinal), error);
        (code, error) = await HsmProcess.DoAsync([.. restore, _folder.File("no-store")]);
        Assert.True(code == 0, error);
        Assert.Equal(content, await File.ReadAllBytesAsync(_folder.File("back/kms/large"), Cancel));
        Assert.Empty(await File.ReadAllBytesAsync(_folder.File("back/empty"), Cancel));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_folder.File("back/kms/large")));
    }

    private async Task AssertServesAsync()
    {
        await using var client = lost.Client(_address);
        await client.LoginAsync(UserType.So, "admin", Admin);
        Assert.Equal(["admin", "kept"], (await client.ListUsersAsync()).Select(user => user.Name).Order());
        await client.CreateUserAsync("made_after_the_restore", Role.CryptoUser, "userpassword"u8.ToArray());
        await client.DeleteUserAsync("made_after_the_restore", Role.CryptoUser);
    }

    private ControlClient Control() => new(Path.Combine(State, "control.sock"));

    private async Task RestartAsync()
    {
        Hsm.Kill();
        await Hsm.ExitAsync();
        await Hsm.DisposeAsync();
        _hsm = await HsmProcess.RunAsync(State);
    }
}
