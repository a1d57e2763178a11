using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>kill -9 of the HSM while an application makes keys: every acknowledged key exists, and the application sees no error.</summary>
[Collection(typeof(SavedDeployments))]
public sealed class KillTests
{
    private readonly SavedDeployment _own;

    public KillTests(SavedDeployment own)
    {
        _own = own;
        _own.Restore();
    }

    [Fact]
    public void Random_kills_lose_no_key_duplicate_no_key_and_cause_no_application_error() => KillUnderLoad(rounds: 5);

    [Fact(Explicit = true)]
    public void A_hundred_kills_lose_no_acknowledged_key() => KillUnderLoad(rounds: 100);

    private void KillUnderLoad(int rounds)
    {
        var chance = new Chance();
        using var hsm = new OwnHsm(_own);
        hsm.WaitFor("active");
        using var token = Token.Of(_own);
        var makers = new KeyMakers(token, $"killed {rounds} times", Path.Combine(_own.Dir, "client", "pkcs11.log"));
        for (var round = 0; round < rounds; round++)
        {
            makers.WaitForMore(1 + chance.Next(30));
            RealTime.Pass(chance.Next(20));
            hsm.Kill();
            hsm.Start();
        }

        makers.WaitForMore(10);
        makers.Stop();
        makers.AssertAllThereOnce();

        // The last HSM process received only session tickets: clients that were logged in before it started did not log in again.
        Assert.Equal(0, _own.Metric("strongroom_logins_total"));
    }
}
