using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>
/// Power is lost while an application makes keys: the disk keeps what was fsynced and nothing else. A second test leaves out an fsync and shows that this disk
/// detects it.
/// </summary>
[Collection(typeof(SavedDeployments))]
public sealed class PowerLossTests
{
    private readonly SavedDeployment _own;

    public PowerLossTests(SavedDeployment own)
    {
        _own = own;
        _own.Restore();
    }

    [Fact]
    public void Loss_of_unsynced_data_loses_no_acknowledged_key() => LosePowerUnderLoad(rounds: 3);

    [Fact(Explicit = true)]
    public void A_hundred_power_losses_lose_no_acknowledged_key() => LosePowerUnderLoad(rounds: 100);

    [Fact]
    public void HSM_reports_lost_acknowledged_keys_when_synchronous_is_off()
    {
        using var disk = new ForgetfulDisk(_own, "store.db", "store.db-wal");
        using var hsm = MakeKeysAndLosePower(disk, out _);
        hsm.Start();
        Assert.Contains("rolled back", hsm.WaitFor("failed", "unaccepted"), StringComparison.Ordinal);
    }

    [Fact]
    public void Synced_anchor_detects_an_outdated_store()
    {
        using var disk = new ForgetfulDisk(_own);
        using var hsm = MakeKeysAndLosePower(disk, out _);
        _own.Restore("clusters");
        hsm.Start();
        Assert.Contains("rolled back", hsm.WaitFor("failed", "unaccepted"), StringComparison.Ordinal);
    }

    [Fact]
    public void Outdated_store_is_served_when_the_anchor_is_not_synced()
    {
        using var disk = new ForgetfulDisk(_own, "/anchor");
        using var hsm = MakeKeysAndLosePower(disk, out var mark);
        _own.Restore("clusters");
        hsm.Start();
        hsm.WaitFor("active");
        using var token = Token.Of(_own);
        Assert.Empty(token.Find(mark));
    }

    private void LosePowerUnderLoad(int rounds)
    {
        var chance = new Chance();
        using var disk = new ForgetfulDisk(_own);
        using var hsm = new OwnHsm(_own, disk.Program);
        hsm.WaitFor("active");
        using var token = Token.Of(_own);
        var makers = new KeyMakers(token, $"lost power {rounds} times", Path.Combine(_own.Dir, "client", "pkcs11.log"));
        for (var round = 0; round < rounds; round++)
        {
            makers.WaitForMore(1 + chance.Next(20));
            RealTime.Pass(chance.Next(20));
            hsm.Kill();
            disk.LosePower();
            hsm.Start();
        }

        makers.WaitForMore(5);
        makers.Stop();
        makers.AssertAllThereOnce();
    }

    // Leaves a killed HSM whose files contain only what the disk has kept.
    private OwnHsm MakeKeysAndLosePower(ForgetfulDisk disk, out CkAttribute[] mark)
    {
        var hsm = new OwnHsm(_own, disk.Program);
        hsm.WaitFor("active");
        using (var token = Token.Of(_own))
        {
            var makers = new KeyMakers(token, "made before power was lost");
            makers.WaitForMore(10);
            makers.Stop();
            mark = makers.Mark;
            Assert.NotEmpty(token.Find(mark));
        }

        hsm.Kill();
        disk.LosePower();
        return hsm;
    }
}
