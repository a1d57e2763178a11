using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>When the gate opens a request for missing approvals. Requests are records, so this needs a module with a store.</summary>
public sealed class QuorumGateRequestTests
{
    [Fact]
    public async Task Only_a_described_operation_opens_a_request_and_is_admitted_after_its_approval()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();
        (QuorumGate gate, CallingInstance admin) = (world.Module.Parts.Gate, world.Admin.Caller);
        Assert.Equal(Refusals.QuorumNeeded, (await gate.AdmitAsync(admin, Permission.ChangeSettings, null, null)).Cause);
        Assert.Empty(world.Module.Approvals.Waiting);

        var deletion = NamedOperation.OnUser(ApprovedOperation.DeleteUser, "carol", Role.CryptoUser);
        (Func<ValueTask<Outcome<Mandate>>> Ask, string Request)[] table =
        [
            (() => gate.AdmitAsync(admin, Permission.DeleteUsers, deletion, null), "as admin DeleteUser 2 carol"),
            (() => gate.AdmitAsync(admin, Permission.ChangeSettings, null, "change a setting"), "admin may change a setting"),
            (() => gate.AdmitOrRequestAsync(admin, Permission.Replicate, "send a key", isFinal: true, TestHsm.Cancel), "admin may send a key"),
        ];
        List<Mandate> mandates = [];
        foreach ((Func<ValueTask<Outcome<Mandate>>> ask, string request) in table)
        {
            Cause? refusal = (await ask()).Cause;
            Assert.Equal(Rv.FunctionRejected, refusal?.Rv);
            Assert.Contains(OperationTexts.Code(request), refusal!.Text, StringComparison.Ordinal);
            Assert.Equal(request, (await world.ApproveNewestAsync()).Operations);
            mandates.Add((await ask()).Value);
        }

        // An approved request is valid only as long as the login that uses it.
        Assert.All(mandates, mandate => Assert.Null(mandate.FindRefusal(new RecordingView())));
        UserRecord user = world.Module.Parts.State.Users.Find(Role.Admin, "admin")!;
        world.Module.Parts.State.Users.Put(user with { Generation = user.Generation + 1 });
        Assert.All(mandates, mandate => Assert.Equal(Refusals.LoginEnded, mandate.FindRefusal(new RecordingView())));
    }
}
