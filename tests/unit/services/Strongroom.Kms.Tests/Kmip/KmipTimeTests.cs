using System.Text.Json.Nodes;
using Strongroom.Kmip;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

/// <summary>Each test has its own KMS, because it moves the clock.</summary>
[SystemTest(Needs.Processes)]
public sealed class KmipTimeTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Destroy_can_be_undone_for_30_days_and_the_KMS_key_outlives_its_objects()
    {
        using var user = await KmipUser.CreateAsync(_world);
        var id = await user.RegisterAsync(Named("master"), Named("other"), Active);
        await user.ExpectAsync("OK", Operation.Revoke, id, Because(Revocation.KeyCompromise));
        await user.ExpectAsync("OK", Operation.Destroy, id);
        var successor = await user.RegisterAsync(Named("other"));
        await user.ExpectAsync("OK", Operation.AddAttribute, successor, Custom("x-a", "1"));
        await _world.RestartAsync();
        await PassUntilAsync(29);
        var request = new JsonObject
        {
            ["ObjectId"] = id.Text,
            ["Activate"] = true,
            ["KeyId"] = user.Key,
            ["ClientName"] = user.Name,
        };
        Assert.Equal("""["other"]""", (await _world.CallAsync("RestoreKmipObject", request)).Ok["LostNames"]!.ToJsonString());
        await user.ExpectAsync("OK", Operation.Destroy, successor);
        await PassUntilAsync(60);
        await user.ExpectAsync("ItemNotFound", Operation.GetAttributes, successor);
        Assert.Equal("DeleteKmipObject", (string?)_world.EventsOf($"/{successor.Text}")[^1]["eventName"]);
        Assert.Equal([id.Text], await user.LocateAsync(Old(Named("master")), Old(Ttlv.Of(State, ObjectState.Active))));
        Assert.Equal(Secret, await user.GetAsync(id));

        foreach (
            var (operation, isDone) in new[]
            {
                ("ScheduleKeyDeletion", false),
                ("DestroyKmipObject", false),
                ("RevokeKmipClient", true),
                ("DestroyKmipObject", true),
                ("ScheduleKeyDeletion", false),
            }
        )
        {
            Assert.Equal((operation, isDone ? "OK" : "KMSInvalidStateException"), (operation, (await _world.CallAsync(operation, request)).Result));
        }

        await PassUntilAsync(91);
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", request)).Result);
    }

    [Fact]
    public async Task Wrong_clock_changes_nothing_for_good_and_an_expired_certificate_can_be_renewed()
    {
        using var user = await KmipUser.CreateAsync(_world);
        using var spare = await KmipUser.CreateAsync(_world);
        var (ending, destroyed) = (await user.RegisterAsync(Active, Ttlv.Of(DeactivationDate, _world.Clock.Now.AddDays(1))), await user.RegisterAsync());
        await user.ExpectAsync("OK", Operation.Destroy, destroyed);
        _world.Clock.Jump(TimeSpan.FromDays(300));
        await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
        await user.ExpectAsync("OK", Operation.AddAttribute, ending, Custom("x-a", "1"));
        Assert.Equal(ObjectState.Deactivated, await user.StateAsync(ending));

        _world.Clock.Jump(TimeSpan.FromDays(100));
        await user.ExpectAsync("AuthenticationNotSuccessful", Operation.Get, ending);
        using var renewed = KmipUser.NewCertificate(days: 800);
        Assert.Equal("OK", (await _world.CallAsync("RenewKmipClient", KmipUser.NewClient(user.Name, user.Name, user.Key, renewed))).Result);
        foreach (var result in (string[])["OK", "OK", "OK", "OK", "LimitExceededException"])
        {
            using var more = KmipUser.NewCertificate(days: 800);
            var request = KmipUser.NewClient(spare.Name, spare.Name, spare.Key, more);
            Assert.Equal(result, (await _world.CallAsync("RenewKmipClient", request)).Result);
        }

        Assert.Null(_world.Kms.FindCertificateRefusal(KmipPeer.FingerprintOf(renewed.RawData)));

        _world.Clock.Jump(TimeSpan.FromDays(-400));
        Assert.Equal((ObjectState.Active, ObjectState.Destroyed), (await user.StateAsync(ending), await user.StateAsync(destroyed)));
    }

    private Task PassUntilAsync(int day)
    {
        _world.PassUntil(TimeSpan.FromDays(day));
        return _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
    }
}
