using Microsoft.Data.Sqlite;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Tampering;

/// <summary>Admins let an HSM continue without a damaged record of its store. The HSM serves everything else.</summary>
[SystemTest(Needs.Processes)]
public sealed class DamagedRecordTests : IClassFixture<KeptHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private readonly KeptHsm _hsm;

    public DamagedRecordTests(KeptHsm hsm)
    {
        _hsm = hsm;
        _hsm.Reset();
    }

    [Fact]
    public async Task Everything_but_a_damaged_key_is_served_after_admins_have_agreed()
    {
        var key = Damage("objects/%");
        var (process, state, cause) = await _hsm.StartAsync();
        await using (process)
        {
            Assert.Equal(HsmState.Unaccepted, state);
            Assert.Contains($"'{key}' is damaged", cause, StringComparison.Ordinal);
            await using var control = Control();
            await Assert.ThrowsAsync<HsmRefusedException>(() => control.AcceptStoreAsync([new("admin", "wrong"u8.ToArray(), null)], Cancel));
            Assert.Equal(2UL, (await control.AcceptStoreAsync([KeptHsm.Credential("admin")], Cancel)).NewEpoch);
            await ServesAllButOneKeyAsync();
            process.Kill();
            await process.ExitAsync();
        }

        await using (await _hsm.RunAsync())
        {
            await ServesAllButOneKeyAsync();
            await _hsm.MakeKeyAsync("later");
            Assert.Contains($"without the damaged record {key}", _hsm.AuditDetails());
        }

        async Task ServesAllButOneKeyAsync()
        {
            var served = await _hsm.ContentsAsync();
            Assert.StartsWith("key ", Assert.Single(_hsm.Acknowledged.Except(served)), StringComparison.Ordinal);
            Assert.Empty(served.Except(_hsm.Acknowledged));
        }
    }

    [Fact]
    public async Task A_store_that_is_both_older_and_damaged_is_accepted_in_two_steps()
    {
        File.Copy(_hsm.Yesterday(_hsm.Store), _hsm.Store, overwrite: true);
        Damage("objects/%");
        var (process, _, cause) = await _hsm.StartAsync();
        await using (process)
        {
            Assert.Contains("rolled back", cause, StringComparison.Ordinal);
            await using var control = Control();
            var more = await Assert.ThrowsAsync<HsmRefusedException>(() => control.AcceptStoreAsync([KeptHsm.Credential("admin")], Cancel));
            Assert.Contains("is damaged", more.Message, StringComparison.Ordinal);
            await control.AcceptStoreAsync([KeptHsm.Credential("admin")], Cancel);
            await _hsm.CreateUserAsync("after");
        }
    }

    // Without these records, the cluster would ask for no approvals, or use keys that were deleted.
    [Theory]
    [InlineData("cluster")]
    [InlineData("members/%")]
    public async Task Records_that_control_permissions_cannot_be_set_aside(string path)
    {
        var damaged = Damage(path);
        var (process, state, cause) = await _hsm.StartAsync();
        await using (process)
        {
            Assert.Equal(HsmState.Failed, state);
            Assert.Contains(damaged, cause, StringComparison.Ordinal);
        }
    }

    private ControlClient Control() => new(Path.Combine(_hsm.State, "control.sock"));

    // Changes a byte of the first record whose path is like this, and returns the path.
    private string Damage(string like)
    {
        using var connection = new SqliteConnection($"Data Source={_hsm.Store};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = """
            UPDATE records SET value=substr(value,1,60) || CASE substr(value,61,1) WHEN x'00' THEN x'01' ELSE x'00' END || substr(value,62)
            WHERE path=(SELECT min(path) FROM records WHERE path LIKE $like) RETURNING path
            """;
        command.Parameters.AddWithValue("$like", like);
        return (string)command.ExecuteScalar()!;
    }
}
