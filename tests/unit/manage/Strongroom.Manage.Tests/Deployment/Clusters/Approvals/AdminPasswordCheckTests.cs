using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Approvals;

public sealed class AdminPasswordCheckTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static WireAdminWord[] Admins => [new("alice", default, default)];

    private AdminPasswordCheck Check => new(_hsms.Layout, _hsms.Folder);

    [Theory]
    [InlineData(Ckr.PinIncorrect, "wrong password", false, null)]
    [InlineData(Ckr.PinLocked, "locked", false, null)]
    [InlineData(Ckr.FunctionRejected, "needs 2 different admins", true, null)]
    [InlineData(Ckr.FunctionRejected, "needs 2 different admins", false, "needs 2 different admins")]
    [InlineData(Ckr.DeviceError, "it is sealed.", true, "it is sealed")]
    public async Task Only_a_refusal_of_the_admins_stops_the_procedure(ulong rv, string cause, bool isAcceptance, string? note)
    {
        var hsm = _hsms.Add();
        hsm.Refuse(Function.CheckAdmins, rv, cause);

        string? obstacle = null;
        async Task CheckForAcceptanceAsync() => obstacle = await Check.CheckForAcceptanceAsync(hsm.Deployed, Admins, "", Cancel);

        var failure = await Record.ExceptionAsync(() => isAcceptance ? CheckForAcceptanceAsync() : Check.CheckForChangeAsync(_hsms.Cluster, Admins, Cancel));

        Assert.Equal(note is null ? typeof(HsmRefusedException) : null, failure?.GetType());
        Assert.Equal(note is not null, (obstacle ?? _hsms.Printed).Contains($"can't check the passwords yet: {note}.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Stopped_hsm_is_noted_only_when_there_are_passwords()
    {
        _hsms.Add().Stop();

        await Check.CheckForChangeAsync(_hsms.Cluster, PendingRequests.Credentials, Cancel);
        Assert.Empty(_hsms.Folder.Reports);

        await Check.CheckForChangeAsync(_hsms.Cluster, Admins, Cancel);
        Assert.Contains("it does not answer", _hsms.Printed);
    }

    [Fact]
    public async Task Serving_hsm_gets_the_named_admins_and_an_acceptance_gets_its_copy()
    {
        await Check.CheckForChangeAsync(_hsms.Cluster, Admins, Cancel); // There is no HSM to ask yet.
        _hsms.Add().Enter(HsmState.Sealed);
        var serving = _hsms.Add();
        var sent = new List<string>();
        serving.On<CheckAdminsRequest, CheckAdminsReply>(request =>
        {
            sent.Add($"{string.Join(',', request.Words.Select(word => word.User))}:{request.Copy}");
            return new();
        });

        await Check.CheckForChangeAsync(_hsms.Cluster, [.. PendingRequests.Credentials, .. Admins], Cancel);
        await Check.CheckForAcceptanceAsync(serving.Deployed, Admins, "/copy.db", Cancel);

        Assert.Equal("alice: alice:/copy.db", string.Join(' ', sent));
        Assert.Empty(_hsms.Folder.Reports);
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
