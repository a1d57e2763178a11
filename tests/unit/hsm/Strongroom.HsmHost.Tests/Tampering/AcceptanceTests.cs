using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Tampering;

/// <summary>The HSM serves a store that was rolled back only after an admin has accepted it, and the acceptance is valid only for this store.</summary>
[SystemTest(Needs.Processes)]
public sealed class AcceptanceTests : IClassFixture<KeptHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private readonly KeptHsm _hsm;

    public AcceptanceTests(KeptHsm hsm)
    {
        _hsm = hsm;
        _hsm.Reset();
    }

    [Fact]
    public async Task Acceptance_starts_an_epoch_survives_a_kill_and_is_in_the_audit_log()
    {
        File.Copy(_hsm.Yesterday(_hsm.Store), _hsm.Store, overwrite: true);
        var (process, state, _) = await _hsm.StartAsync();
        await using (process)
        {
            Assert.Equal(HsmState.Unaccepted, state);
            await using var control = Control();
            var accepted = await control.AcceptStoreAsync([KeptHsm.Credential("admin")], Cancel);
            Assert.Equal(2UL, accepted.NewEpoch);
            process.Kill();
            await process.ExitAsync();
        }

        var (again, serves, _) = await _hsm.StartAsync();
        await using (again)
        {
            Assert.Equal(HsmState.Active, serves);
            await _hsm.CreateUserAsync("today");
            Assert.Contains("by admin: the store at epoch 1", string.Join('\n', _hsm.AuditDetails()), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Accepted_store_is_refused_when_it_is_rolled_back_later()
    {
        File.Copy(_hsm.Yesterday(_hsm.Store), _hsm.Store, overwrite: true);
        var (process, _, _) = await _hsm.StartAsync();
        await using (process)
        {
            await using var control = Control();
            await control.AcceptStoreAsync([KeptHsm.Credential("admin")], Cancel);
            await _hsm.CreateUserAsync("after");
        }

        File.Copy(_hsm.Yesterday(_hsm.Store), _hsm.Store, overwrite: true);
        File.Delete(_hsm.Store + "-wal");
        File.Delete(_hsm.Store + "-shm");
        var (again, state, cause) = await _hsm.StartAsync();
        await using (again)
        {
            Assert.Equal(HsmState.Unaccepted, state);
            Assert.Contains("rolled back", cause, StringComparison.Ordinal);
            await using var control = Control();
            var counters = (await control.DescribeAsync(Cancel)).Counters.ToDictionary(counter => counter.Name, counter => counter.Value);
            var anchor = $"anchor is at epoch {counters["strongroom_anchor_epoch"]}, sequence {counters["strongroom_anchor_sequence"]},";
            Assert.Contains(anchor, cause, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Acceptance_needs_a_quorum_of_different_admins_with_their_second_factors()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await using (var before = await _hsm.RunAsync())
        {
            await AskForTwoAsync(key);
            await _hsm.EndAsync(before);
        }

        var yesterday = await File.ReadAllBytesAsync(_hsm.Store, Cancel);
        await using (var today = await _hsm.RunAsync())
        {
            await _hsm.CreateUserAsync("later");
            await _hsm.EndAsync(today);
        }

        await File.WriteAllBytesAsync(_hsm.Store, yesterday, Cancel);
        var (process, state, _) = await _hsm.StartAsync();
        await using (process)
        {
            Assert.Equal(HsmState.Unaccepted, state);
            await RefusedAsync("2 different admins", KeptHsm.Credential("admin"));
            await RefusedAsync("2 different admins", KeptHsm.Credential("admin"), KeptHsm.Credential("admin"));
            var asked = await RefusedAsync("second factor: also sign", KeptHsm.Credential("admin"), KeptHsm.Credential("second"));
            var said = SHA256.HashData(Encoding.UTF8.GetBytes(asked.Split('\'')[1]));
            await RefusedAsync(
                "no unlocked admin",
                KeptHsm.Credential("admin"),
                KeptHsm.Credential("second", other.SignHash(said, DSASignatureFormat.Rfc3279DerSequence))
            );
            await using var control = Control();
            WireAdminWord[] both = [KeptHsm.Credential("admin"), KeptHsm.Credential("second", key.SignHash(said, DSASignatureFormat.Rfc3279DerSequence))];

            // Waiving the FIPS provider needs the same quorum, and a signature that names the waiver.
            var alone = await Assert.ThrowsAsync<HsmRefusedException>(() => control.AcceptStoreAndWaiveAsync(both[..1], Cancel));
            Assert.Contains("2 different admins", alone.Message, StringComparison.Ordinal);
            var unsigned = await Assert.ThrowsAsync<HsmRefusedException>(() => control.AcceptStoreAndWaiveAsync(both, Cancel));
            Assert.Contains("no unlocked admin", unsigned.Message, StringComparison.Ordinal);

            await control.AcceptStoreAsync(both, Cancel);
            await _hsm.CreateUserAsync("after");
            var details = string.Join('\n', _hsm.AuditDetails());
            Assert.Contains("by admin: the store at", details, StringComparison.Ordinal);
            Assert.Contains("by second: the store at", details, StringComparison.Ordinal);
            Assert.Contains("password check of an admin at", details, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Check_of_passwords_accepts_nothing_and_survives_a_missing_copy()
    {
        File.Copy(_hsm.Yesterday(_hsm.Store), _hsm.Store, overwrite: true);
        var (process, _, _) = await _hsm.StartAsync();
        await using (process)
        {
            await using var control = Control();
            var wrong = await Assert.ThrowsAsync<HsmRefusedException>(() => control.CheckAdminsAsync([KeptHsm.Credential("nobody")], "", Cancel));
            await Assert.ThrowsAsync<HsmRefusedException>(() => control.CheckAdminsAsync([KeptHsm.Credential("admin")], _hsm.Store + ".missing", Cancel));
            await control.CheckAdminsAsync([KeptHsm.Credential("admin")], _hsm.Store, Cancel);

            Assert.Contains("no unlocked admin", wrong.Cause, StringComparison.Ordinal);
            Assert.Equal(HsmState.Unaccepted, (HsmState)(await control.DescribeAsync(Cancel)).State);
        }
    }

    [Fact]
    public async Task Damaged_store_cannot_be_accepted()
    {
        FileTampering.Truncate(_hsm.Store, 2 * 4096); // keeps two pages; much of the file is reserved space, whose loss would do no harm
        var (process, state, _) = await _hsm.StartAsync();
        await using (process)
        {
            Assert.Equal(HsmState.Failed, state);
            await using var control = Control();
            await Assert.ThrowsAsync<HsmRefusedException>(() => control.AcceptStoreAsync([KeptHsm.Credential("admin")], Cancel));
        }
    }

    // Creates a second admin with a second factor, and makes changes to the cluster need the approvals of two admins.
    private async Task AskForTwoAsync(ECDsa key)
    {
        await using var admin = await _hsm.AdminAsync("admin");
        using var first = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await admin.CreateUserAsync("second", Role.Admin, KeptHsm.AdminPassword, Cancel);
        var challenge = await admin.BeginQuorumRegistrationAsync(Cancel);
        await admin.RegisterQuorumKeyAsync(
            first.ExportSubjectPublicKeyInfo(),
            challenge,
            first.SignData(challenge.Span, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence),
            Cancel
        );
        await using (var second = await _hsm.AdminAsync("second"))
        {
            var factor = await second.BeginMfaRegistrationAsync("second", Role.Admin, Cancel);
            await second.ChangeMfaAsync(
                new(
                    "second",
                    (ulong)Role.Admin,
                    ChangeQuorum: true,
                    key.ExportSubjectPublicKeyInfo(),
                    factor,
                    key.SignHash(factor.Span, DSASignatureFormat.Rfc3279DerSequence),
                    null
                ),
                Cancel
            );
        }

        await admin.SetQuorumValueAsync(QuorumService.Quorum, 2, Cancel);
    }

    private async Task<string> RefusedAsync(string says, params WireAdminWord[] credentials)
    {
        await using var control = Control();
        var refused = await Assert.ThrowsAsync<HsmRefusedException>(() => control.AcceptStoreAsync(credentials, Cancel));
        Assert.Contains(says, refused.Message, StringComparison.Ordinal);
        return refused.Message;
    }

    private ControlClient Control() => new(Path.Combine(_hsm.State, "control.sock"));
}
