using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Devices.ExternalKeys;
using Strongroom.Devices.Pkcs11;

namespace Strongroom.Manage.Tests.Devices;

public sealed class PinGuardTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    [Fact]
    public void Pin_that_was_changed_in_the_token_is_sent_once()
    {
        Assert.True(IsSent("old"));
        Assert.True(IsSent("old", new Pkcs11Exception(Ck.Result.CKR_PIN_INCORRECT, "")));
        Assert.False(IsSent("old"));
        Assert.True(IsSent("new"));
        Assert.False(IsSent("old"));

        File.Delete(Directory.GetFiles(Path.Combine(_folder.Path, "pins"), "*.refused").Single());
        Assert.True(IsSent("old"));
    }

    [Fact]
    public void Interrupted_login_is_repeated_only_with_a_proven_pin()
    {
        Assert.True(IsSent("unproven", new OperationCanceledException()));
        Assert.False(IsSent("unproven"));

        Assert.True(IsSent("proven"));
        Assert.True(IsSent("proven", new OperationCanceledException()));
        Assert.True(IsSent("proven"));
    }

    [Fact]
    public void Removed_device_does_not_count_as_a_refusal()
    {
        Assert.True(IsSent("pin", new Pkcs11Exception(Ck.Result.CKR_DEVICE_REMOVED, "")));
        Assert.True(IsSent("pin"));
    }

    [Theory]
    [InlineData(0x20000)]
    [InlineData(0x40000)]
    public void No_pin_is_sent_at_the_final_try_or_to_a_locked_token(ulong flags) => Assert.False(IsSent("pin", flags: flags));

    [Fact]
    public void Refusal_names_white_space_around_the_pin()
    {
        using var guard = new PinGuard(new Layout(_folder.Path));
        var wrong = new Pkcs11Exception(Ck.Result.CKR_PIN_INCORRECT, "");
        var refused = Assert.Throws<RefusalException>(() => guard.SendPinIfSafe(new(0, "label", "maker", "model", "1", 0), "pin ", "/pin", () => throw wrong));
        Assert.Contains("white space", refused.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Repeated_check_sends_only_a_proven_pin_to_a_token_without_wrong_ones()
    {
        Assert.False(IsSent("pin", isUnattended: true));
        Assert.True(IsSent("pin"));
        Assert.True(IsSent("pin", isUnattended: true));
        Assert.False(IsSent("pin", flags: 0x10000, isUnattended: true));
    }

    public void Dispose() => _folder.Dispose();

    private bool IsSent(string pin, Exception? failure = null, ulong flags = 0, bool isUnattended = false)
    {
        var isSent = false;
        using var guard = new PinGuard(new Layout(_folder.Path)) { IsUnattended = isUnattended };
        var thrown = Record.Exception(() => guard.SendPinIfSafe(new(0, "label", "maker", "model", "1", flags), pin, "/pin", LogIn));
        Assert.Equal(isSent && failure is null, thrown is null);
        return isSent;

        void LogIn()
        {
            isSent = true;
            if (failure is not null)
            {
                throw failure;
            }
        }
    }
}
