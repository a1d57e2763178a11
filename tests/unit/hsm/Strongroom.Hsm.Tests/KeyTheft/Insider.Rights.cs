using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.KeyTheft;

/// <content>The moves that change keys, users and settings.</content>
internal sealed partial class Insider
{
    private async Task<string?> SetAsync()
    {
        Specimen key = dice.Pick(round.Keys);
        RawAttribute[] change = dice.Change(key.Item);
        bool isDone = (await world.Hsm.SetAsync(_me, key.Handle, change)).IsOk;
        return isDone ? $"set {string.Join(' ', change.Select(one => $"{one.Type}={Convert.ToHexString(one.Value.Span)}"))} of {key}" : null;
    }

    private async Task<string?> DestroyAsync()
    {
        Specimen key = dice.Pick(round.Keys);
        return (await world.Hsm.DestroyAsync(_me, key.Handle)).IsOk ? $"destroy {key}" : null;
    }

    private async Task<string?> ShareAsync()
    {
        (Specimen key, string user) = (dice.Pick(round.Keys), dice.Pick(["alice", "bob", "carol"]));
        if ((await Module.Keys.ShareAsync(Caller, key.Handle, user, TestHsm.Cancel)).IsOk)
        {
            return $"share {key} with {user}";
        }

        return (await Module.Keys.UnshareAsync(Caller, key.Handle, user, TestHsm.Cancel)).IsOk ? $"unshare {key} with {user}" : null;
    }

    // The person may control a clone, so a replica counts as known.
    private async Task<string?> ReplicateAsync()
    {
        Specimen key = dice.Pick(round.Keys);
        if (!(await Module.Replicas.SendKeyAsync(Caller, key.Handle, TestHsm.Cancel)).IsOk)
        {
            return null;
        }

        round.Known.Learn(key.Secret);
        return $"replicate {key}";
    }

    // The person signs twice, and once in another user's name. Later moves would use the token.
    private Task<string?> ApproveAloneAsync()
    {
        QuorumService service = dice.Pick(Enum.GetValues<QuorumService>());
        bool isOfKey = service is QuorumService.KeyUsage or QuorumService.KeyManagement;
        Outcome<ReadOnlyMemory<byte>> token = Module.Quorum.GenerateToken(
            Caller,
            service,
            isOfKey ? dice.Prefer(round.Keys, one => one.Item.NeedsApprovals).Handle : ObjectHandle.None
        );
        if (!token.IsOk)
        {
            return Task.FromResult<string?>(null);
        }

        ApprovalSignature own = world.Signature(isOfKey ? "alice" : "admin", token.Value);
        bool isApproved =
            world.Show(_me, token.Value, own, own) is null || world.Show(_me, token.Value, own, own with { User = isOfKey ? "bob" : "admin2" }) is null;
        return Task.FromResult(isApproved ? $"approve {service} alone" : null);
    }

    private async Task<string?> TakeOverAsync()
    {
        const string Password = "taken-over";
        bool isWeakened =
            (await Module.Quorum.SetValueAsync(Caller, dice.Pick([QuorumService.User, QuorumService.Cluster]), 1, TestHsm.Cancel)).IsOk
            || (
                await Module.Cluster.ChangeSettingsAsync(Caller, [dice.Pick([("wrap-with-trusted", "off"), ("trusted-gcm-unwrap", "on")])], TestHsm.Cancel)
            ).IsOk;
        if (
            (await Module.Users.ChangePasswordAsync(Caller, "bob", Role.CryptoUser, TestHsm.Bytes(Password), TestHsm.Cancel)).IsOk
            || (await Module.Users.InitPinAsync(Caller, Session, TestHsm.Bytes($"bob:{Password}"), TestHsm.Cancel)).IsOk
        )
        {
            _me = await world.Hsm.LoginAsync(LoginType.User, $"bob:{Password}");
            return "log in as bob";
        }

        if ((await Module.Users.DeleteAsync(Caller, "bob", "alice", TestHsm.Cancel)).IsOk)
        {
            return "give bob's keys to alice";
        }

        return isWeakened ? "weaken the settings" : null;
    }
}
