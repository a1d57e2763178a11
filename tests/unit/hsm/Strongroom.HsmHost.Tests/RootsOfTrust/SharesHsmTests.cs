using System.Text;
using Strongroom.Audit;
using Strongroom.Wire;
using static Strongroom.HsmHost.RootsOfTrust.TrustedHsm;

namespace Strongroom.HsmHost.RootsOfTrust;

[SystemTest(Needs.Processes)]
public sealed class SharesHsmTests
{
    private const string Passphrase = "correct horse battery\n";
    private readonly TestShares _shares = new(2, "ana", "ben", "cem");
    private readonly TestShares _next = new(2, "ana", "ben", "dora");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Holders_unseal_one_after_the_other_and_their_shares_open_a_backup()
    {
        await using var hsm = new TrustedHsm();
        await FailsAsync(hsm.CreateAsync("shares", ""), "strongroom shares create");
        await SucceedsAsync(hsm.CreateAsync("shares", "", "--share-set", _shares.WriteTo(hsm.Folder)));
        Assert.Equal($"waits for shares of {_shares.Set.Summary}", (await hsm.StartAsync()).Cause);

        await SucceedsAsync(hsm.DoAsync("unseal", $"\uFEFF# a comment\r\n\r\n{_shares.Lines[0].TrimEnd()}\r\n{_shares.Lines[0]}"));
        await FailsAsync(hsm.DoAsync("unseal", _next.Lines[1]), $"belongs to set {_next.Set.Id}");
        Assert.EndsWith("given so far by ana", (await hsm.DescribeAsync()).Cause, StringComparison.Ordinal);
        await SucceedsAsync(hsm.DoAsync("unseal", _shares.Lines[2]));
        await hsm.ActivateAsync();
        await using var control = hsm.Control();
        await control.BackupAsync(hsm.Folder.File("backup"), Cancel);

        await using var restored = new TrustedHsm();
        await SucceedsAsync(restored.CreateAsync("file", ""));
        await restored.StartAsync();
        await using var other = restored.Control();
        await TestHsm.CertifyAsync(other);
        await FailsAsync(restored.DoAsync("restore", _shares.Lines[1] + _shares.Lines[1], "--backup", hsm.Folder.File("backup")), "too few shares");
        await SucceedsAsync(restored.DoAsync("restore", _shares.Enough, "--backup", hsm.Folder.File("backup")));
        await other.AcceptStoreAsync([new("admin", Encoding.ASCII.GetBytes(Admin), default)], Cancel);
        Assert.Equal(HsmState.Active, await restored.StateAsync());
    }

    [Fact]
    public async Task Root_of_trust_changes_from_a_file_to_shares_to_other_shares_to_a_passphrase()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("file", ""));
        await hsm.StartAsync();
        await hsm.ActivateAsync();
        await SucceedsAsync(hsm.DoAsync("set-root-of-trust", _shares.Enough, "--root-of-trust", "shares", "--share-set", _shares.WriteTo(hsm.Folder)));
        Assert.False(File.Exists(Path.Combine(hsm.State, "root.key")));
        Assert.Equal("shares", (await hsm.DescribeAsync()).RootOfTrust);

        // cem has lost a share. The two others replace the set.
        string[] replace = ["--share-set", _next.WriteTo(hsm.Folder)];
        await FailsAsync(hsm.DoAsync("set-root-of-trust", _shares.Lines[0] + _shares.Lines[1] + _next.Lines[0], replace), "too few shares");
        await SucceedsAsync(hsm.DoAsync("set-root-of-trust", _shares.Lines[0] + _shares.Lines[1] + _next.Enough, replace));
        await hsm.RestartAsync();
        await FailsAsync(hsm.DoAsync("unseal", _shares.Enough), "belongs to set");
        await SucceedsAsync(hsm.DoAsync("unseal", _next.Enough));

        await FailsAsync(hsm.DoAsync("set-root-of-trust", _next.Enough, "--root-of-trust", "file"), "can't be changed to file");
        await SucceedsAsync(hsm.DoAsync("set-root-of-trust", _next.Enough + Passphrase, "--root-of-trust", "passphrase"));
        await FailsAsync(hsm.DoAsync("set-root-of-trust", "a wrong passphrase\nanother new passphrase\n"), "was not changed");
        await hsm.RestartAsync();
        await SucceedsAsync(hsm.DoAsync("unseal", Passphrase));
        await hsm.CreateUserAsync("still_works");
    }

    [Fact]
    public async Task Text_of_a_share_never_becomes_the_passphrase()
    {
        await using var hsm = new TrustedHsm();
        var files = _shares
            .Lines.Select((line, index) => $"# Strongroom key share {index + 1} of {_shares.Set.Summary}\n# Holder: somebody.\n{line}")
            .ToArray();
        string[] set = ["--share-set", _shares.WriteTo(hsm.Folder)];
        await FailsAsync(hsm.CreateAsync("passphrase", files[0]), "header of a key share");
        await FailsAsync(hsm.CreateAsync("tpm2+passphrase", _shares.Enough, ["--tpm", "swtpm:path=" + hsm.Folder.File("none"), .. set]), "it is a key share");
        await SucceedsAsync(hsm.CreateAsync("shares", "", set));
        await hsm.StartAsync();

        // A share can be continued on the next line.
        await SucceedsAsync(hsm.DoAsync("unseal", _shares.Lines[0].Insert(70, "\n") + _shares.Lines[1]));
        (string Input, string Cause)[] pipes =
        [
            (string.Concat(files), "header of a key share"),
            (string.Concat(files) + Passphrase, "header of a key share"),
            (string.Concat(_shares.Lines) + Passphrase, "it is a key share"),
            (files[0] + files[1], "no passphrase was given"),
            (files[0] + Passphrase, "this is not a share"),
            (files[0] + files[1] + "-----BEGIN AGE ENCRYPTED FILE-----\n", "age file"),
        ];
        foreach (var (input, cause) in pipes)
        {
            await FailsAsync(hsm.DoAsync("set-root-of-trust", input, "--root-of-trust", "passphrase"), cause);
        }

        await SucceedsAsync(hsm.DoAsync("set-root-of-trust", files[0] + files[1] + "#" + Passphrase, "--root-of-trust", "passphrase"));
    }

    [Fact]
    public async Task Refused_change_is_logged_as_a_failure()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("file", ""));
        await hsm.StartAsync();
        await hsm.ActivateAsync();
        string[] tpm = ["--root-of-trust", "tpm2", "--tpm", "swtpm:path=" + hsm.Folder.File("none"), "--share-set", _shares.WriteTo(hsm.Folder)];
        await FailsAsync(hsm.DoAsync("set-root-of-trust", "short\n", "--root-of-trust", "passphrase"), "was not changed");
        await FailsAsync(hsm.DoAsync("set-root-of-trust", _shares.Enough, tpm), "can't be reached");
        await SucceedsAsync(hsm.DoAsync("set-root-of-trust", Passphrase, "--root-of-trust", "passphrase"));
        await FailsAsync(hsm.DoAsync("set-root-of-trust", "a wrong passphrase\n" + Passphrase), "was not changed");
        await hsm.StopAsync();

        Assert.Equal(
            [("from file to passphrase", false), ("from file to tpm2", false), ("from file to passphrase", true), ("from passphrase to passphrase", false)],
            hsm.Events(AuditOperation.ChangeSetting).Select(e => (e.Detail.Split(": ")[1], e.Result == 0))
        );
    }

    [Fact]
    public async Task Change_is_refused_when_the_request_has_no_shares()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("shares", "", "--share-set", _shares.WriteTo(hsm.Folder)));
        await hsm.StartAsync();
        await SucceedsAsync(hsm.DoAsync("unseal", _shares.Enough));
        var request = new SetRootOfTrustRequest("passphrase", null, null, null, default, default, Encoding.ASCII.GetBytes(Passphrase), default);
        var refused = await Control.OwnRequests.SendAsync<SetRootOfTrustRequest, SetRootOfTrustReply>(hsm.State, request);
        Assert.Contains("shares are wrong", refused, StringComparison.Ordinal);
        Assert.Equal("shares", RootFile.Find(hsm.State)!.RootOfTrust);
    }

    [Fact]
    public async Task Unsealing_fails_when_a_holder_was_renamed_in_the_root_file()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("shares", "", "--share-set", _shares.WriteTo(hsm.Folder)));
        var path = Path.Combine(hsm.State, RootFile.Item);
        await File.WriteAllTextAsync(path, (await File.ReadAllTextAsync(path, Cancel)).Replace("\"cem\"", "\"eve\"", StringComparison.Ordinal), Cancel);
        await hsm.StartAsync();
        await FailsAsync(hsm.DoAsync("unseal", _shares.Enough), "root.json was changed");
    }
}
