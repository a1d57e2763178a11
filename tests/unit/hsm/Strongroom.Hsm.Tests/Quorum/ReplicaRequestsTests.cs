using Strongroom.Files;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Requests;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>Copies under a quorum. One cluster is both source and destination, because clones share the key that encrypts the copies.</summary>
public sealed class ReplicaRequestsTests : IAsyncLifetime
{
    private QuorumWorld _world = null!;

    private IEnumerable<RequestInfo> Waiting => _world.Module.Approvals.Waiting;

    public async ValueTask InitializeAsync()
    {
        _world = await QuorumWorld.StartAsync();
        await _world.TurnOnAsync();
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Theory]
    [InlineData("key")]
    [InlineData("user")]
    public async Task Deleted_record_returns_once_when_both_requests_are_approved(string kind)
    {
        Replica sent = await ExportAsync(kind);
        Replica repeated = (await SendAsync(kind, _world.Admin)).Value;
        Assert.Equal(Rv.ArgumentsBad, await ReceiveAsync(sent));
        Assert.Empty(Waiting);
        await DeleteAsync(kind);

        foreach (string admin in (string[])["admin2", "admin3"])
        {
            Assert.Equal(Rv.FunctionRejected, await ReceiveAsync(sent));
            await ApproveAsync(admin);
        }

        Assert.Equal(Rv.FunctionRejected, await ReceiveAsync(repeated, _world.OtherAdmin));
        Assert.Equal(Rv.Ok, await ReceiveAsync(repeated));
        await DeleteAsync(kind);
        Assert.Equal(Rv.FunctionRejected, await ReceiveAsync(repeated));
    }

    [Fact]
    public async Task Approval_is_not_valid_for_a_key_that_was_changed()
    {
        Replica sent = await ExportAsync("key");
        Assert.Equal(Outcome.Ok, await _world.Module.Keys.ShareAsync(_world.Alice.Caller, _world.FreeKey, "bob", TestHsm.Cancel));
        Replica shared = await ExportAsync("key");
        await DeleteAsync("key");
        await ReceiveAsync(sent);
        await ApproveAsync("admin2", "admin3");

        Assert.Equal(Rv.FunctionRejected, await ReceiveAsync(shared));
        Assert.Equal(Rv.Ok, await ReceiveAsync(sent));
    }

    [Fact]
    public async Task Only_an_admin_opens_a_request_and_a_label_adds_no_operation()
    {
        Assert.Equal(Outcome.Ok, await _world.Hsm.SetAsync(_world.Alice, _world.FreeKey, AttributeType.Label.Is("two\nlines")));
        Assert.False((await SendAsync("key", _world.Alice)).IsOk);
        Assert.Empty(Waiting);

        await SendAsync("key", _world.Admin);
        Assert.Contains("\"two?lines\" of alice", Assert.Single(Waiting).Operations, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Token_replaces_the_request()
    {
        await _world.ApproveAsync(_world.Admin, QuorumService.Cluster, ObjectHandle.None, "admin2", "admin3");
        Assert.True((await SendAsync("key", _world.Admin)).IsOk);
        Assert.Empty(Waiting);
    }

    [Fact]
    public async Task Replica_of_a_key_needs_the_same_approvals()
    {
        await _world.ApproveAsync(_world.Admin, QuorumService.Cluster, ObjectHandle.None, "admin2", "admin3");
        Replica sent = (await _world.Module.Replicas.SendKeyAsync(_world.Admin.Caller, _world.Key, TestHsm.Cancel)).Value;
        Assert.Equal(Outcome.Ok, await _world.Hsm.DestroyAsync(_world.Alice, _world.Key));
        await _world.ApproveAsync(_world.Admin, QuorumService.Cluster, ObjectHandle.None, "admin2", "admin3");
        Assert.Equal(Rv.Ok, await ReceiveAsync(sent));
        Assert.True(_world.Module.Keys.GetInfo(_world.Alice.Caller, _world.Key).Value is { ManageQuorum: 2, UseQuorum: 2, SharedWith: ["bob", "dave"] });
    }

    private ValueTask<Outcome<Replica>> SendAsync(string kind, TestInstance by) =>
        kind == "key"
            ? _world.Module.Replicas.SendKeyAsync(by.Caller, _world.FreeKey, TestHsm.Cancel)
            : _world.Module.Replicas.SendUserAsync(by.Caller, Role.CryptoUser, "carol", TestHsm.Cancel);

    private async Task<Replica> ExportAsync(string kind)
    {
        Assert.Equal(Rv.FunctionRejected, (await SendAsync(kind, _world.Admin)).Rv);
        await ApproveAsync("admin2", "admin3");
        return (await SendAsync(kind, _world.Admin)).Value;
    }

    private async Task<Rv> ReceiveAsync(Replica sent, TestInstance? by = null) =>
        (await _world.Module.Replicas.ReceiveAsync((by ?? _world.Admin).Caller, sent, TestHsm.Cancel)).Rv;

    private async Task DeleteAsync(string kind)
    {
        if (kind == "key")
        {
            Assert.Equal(Outcome.Ok, await _world.Hsm.DestroyAsync(_world.Alice, _world.FreeKey));
            return;
        }

        await _world.ApproveAsync(_world.Admin, QuorumService.User, ObjectHandle.None, "admin2", "admin3");
        Assert.Equal(Outcome.Ok, await _world.Module.Users.DeleteAsync(_world.Admin.Caller, "carol", Role.CryptoUser, TestHsm.Cancel));
    }

    private async Task ApproveAsync(params string[] admins)
    {
        RequestInfo request = Assert.Single(Waiting);
        byte[] digest = OperationTexts.Digest(TestHsm.ClusterName, request.Id, request.Expires, request.Operations);
        foreach (string admin in admins)
        {
            Assert.Null((await _world.Module.Approvals.ApproveAsync(request.Id, admin, _world.Signer(admin).Sign(digest), "", TestHsm.Cancel)).Cause);
        }
    }
}
