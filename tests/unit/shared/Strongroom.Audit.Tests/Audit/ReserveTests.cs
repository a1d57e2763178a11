using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Audit.Tests.Audit;

/// <summary>No caller can take the space that changes and admins need.</summary>
public sealed class ReserveTests
{
    [Theory]
    [InlineData(AuditOperation.OpenSession, Role.CryptoUser, Rv.Ok)]
    [InlineData(AuditOperation.CloseSession, Role.Admin, Rv.Ok)]
    [InlineData(AuditOperation.Login, Role.CryptoUser, Rv.Ok)]
    [InlineData(AuditOperation.ResumeLogin, Role.CryptoUser, Rv.Ok)]
    [InlineData(AuditOperation.AuditRead, Role.CryptoUser, Rv.UserNotLoggedIn)]
    [InlineData(AuditOperation.Sign, Role.CryptoUser, Rv.KeyHandleInvalid)]
    [InlineData(AuditOperation.Login, Role.None, Rv.PinIncorrect)]
    public async Task Flood_of_a_full_log_leaves_room_for_admins(AuditOperation operation, Role role, Rv result)
    {
        await using var test = await FillAsync();

        Append(test, 5000, operation, role, result);

        Assert.Null(test.Log.Reserve(RoomClaim.Ordinary));
        using var room = test.Log.Reserve(RoomClaim.Admin);
        Assert.NotNull(room);
        Assert.Equal(1, Append(test, 1, AuditOperation.Login, Role.Admin));
    }

    [Fact]
    public async Task Long_text_is_refused_if_its_events_do_not_fit()
    {
        await using var test = await FillAsync();
        Assert.Null(test.Log.Reserve(RoomClaim.Admin, textBytes: 60_000));
        using (var first = test.Log.Reserve(RoomClaim.Admin, textBytes: 15_000))
        {
            Assert.NotNull(first);
            Assert.Null(test.Log.Reserve(RoomClaim.Admin, textBytes: 15_000));
        }

        using var second = test.Log.Reserve(RoomClaim.Admin, textBytes: 15_000);
        Assert.NotNull(second);
    }

    [Fact]
    public async Task Each_admitted_change_has_its_event_and_admins_log_in_afterwards()
    {
        await using var test = await FillAsync();
        using var slow = test.Log.Reserve(RoomClaim.Urgent);
        Assert.NotNull(slow);

        while (test.Log.Reserve(RoomClaim.Admin) is { } room)
        {
            Assert.Equal(1, Append(test, 1, AuditOperation.CreateUser, Role.Admin));
            room.Dispose();
        }

        Assert.InRange(Append(test, 5000, AuditOperation.Login, Role.Admin), 100, 4999);
        Assert.Equal(1, Append(test, 1, AuditOperation.DestroyObject, Role.CryptoUser));
        Assert.NotEmpty((await test.Log.ListAsync(0, TestContext.Current.CancellationToken)).Segments);
    }

    [Fact]
    public async Task Events_without_a_login_have_a_daily_limit_and_the_rest_is_counted()
    {
        var clock = new TestClock();
        await using var test = new TestLog(options => options with { Capacity = 16 << 20, Clock = clock });
        await test.OpenAsync();

        Assert.Equal(1024, Append(test, 2000, AuditOperation.GenerateRandom, Role.None));
        Assert.Equal(0, Append(test, 7, AuditOperation.DestroyObject, Role.None, Rv.UserNotLoggedIn));
        Assert.Equal(1, Append(test, 1, AuditOperation.Login, Role.None, Rv.PinIncorrect));
        Assert.Equal(1, Append(test, 1, AuditOperation.ChangePassword, Role.None));
        clock.Advance(TimeSpan.FromHours(6));
        Assert.Equal(256, Append(test, 280, AuditOperation.GenerateRandom, Role.None));

        await test.Log.DisposeAsync();
        Assert.Equal(
            "DestroyObject=7 GenerateRandom=1000",
            Assert.Single(test.Entries(), entry => entry.Event.Operation == AuditOperation.AuditSummary).Event.Detail
        );
    }

    [Theory]
    [InlineData(AuditOperation.Sign, Role.CryptoUser, Rv.KeyHandleInvalid, 1024)]
    [InlineData(AuditOperation.CreateUser, Role.CryptoUser, Rv.UserNotLoggedIn, 1024)]
    [InlineData(AuditOperation.UseKeyToken, Role.KmsServer, Rv.ArgumentsBad, 1024)]
    [InlineData(AuditOperation.Sign, Role.CryptoUser, Rv.Ok, 1100)]
    [InlineData(AuditOperation.Decrypt, Role.CryptoUser, Rv.EncryptedDataInvalid, 1100)]
    [InlineData(AuditOperation.DestroyObject, Role.CryptoUser, Rv.DeviceError, 1100)]
    public async Task Refusals_of_one_user_have_a_daily_limit_and_hide_nothing_else(AuditOperation operation, Role role, Rv result, int written)
    {
        await using var test = new TestLog(options => options with { Capacity = 16 << 20, Clock = new TestClock() });
        await test.OpenAsync();

        Assert.Equal(written, Append(test, 550, operation, role, result, "web") + Append(test, 550, operation, role, result, "web"));
        Assert.Equal(1, Append(test, 1, operation, role, Rv.Ok, "web"));
        Assert.Equal(1, Append(test, 1, operation, role, result, "other"));

        await test.Log.DisposeAsync();
        var summary = test.Entries().Find(entry => entry.Event.Operation == AuditOperation.AuditSummary);
        Assert.Equal(written == 1100 ? null : $"web:{operation}=76", summary?.Event.Detail);
    }

    // The log has one segment, so its own loop adds no events during a test.
    private static async Task<TestLog> FillAsync()
    {
        var test = new TestLog(options => options with { Capacity = 1 << 20, WhenFull = AuditFull.Refuse });
        await test.OpenAsync();
        while (test.Log.AdmitsOperations)
        {
            test.Sign(1, count: 10);
        }

        return test;
    }

    // Returns how many of the events were written.
    private static int Append(TestLog test, int count, AuditOperation operation, Role role, Rv result = Rv.Ok, string user = "")
    {
        var (subject, before) = (new AuditSubject(user, role, default, "127.0.0.9"), test.Log.LastSequence);
        for (var i = 0; i < count; i++)
        {
            test.Log.Append(
                new AuditEvent
                {
                    Operation = operation,
                    Subject = subject,
                    Result = result,
                    TargetUser = "alice",
                }
            );
        }

        return (int)(test.Log.LastSequence - before);
    }
}
