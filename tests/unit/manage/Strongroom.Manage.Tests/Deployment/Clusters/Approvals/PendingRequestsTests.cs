using System.Net;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Approvals;

public sealed class PendingRequestsTests : IAsyncDisposable
{
    private readonly TestClock _clock = new();
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static WirePendingRequest Open => new(7, "id", 0, "delete bob", "", "", "", 2, false);

    private PendingRequests Requests => new(_hsms.Layout, _hsms.Cluster) { NewAddress = IPAddress.Parse("127.0.0.7") };

    [Theory]
    [InlineData(0, "", "", null)]
    [InlineData(0, "request", "certificate", null)]
    [InlineData(0, "request", "", "the admin who has the identity CAs")]
    [InlineData(1, "", "", "1 admin")]
    [InlineData(2, "request", "certificate", "2 admins")]
    [InlineData(2, "request", "", "2 admins and for the identity CAs")]
    public void Request_waits_for_admins_and_for_the_answer(int missing, string question, string answer, string? awaited) =>
        Assert.Equal(
            awaited is null ? null : $"request 7 (code {OperationTexts.Code(Open.Acts)}) waits for {awaited}",
            PendingRequests.DescribeWait(Open with { Missing = (ulong)missing, Question = question, Answer = answer })
        );

    [Fact]
    public async Task Command_that_may_not_wait_leaves_a_request_that_it_can_find_again()
    {
        var hsm = _hsms.Add();
        hsm.On<OpenRequestRequest, OpenRequestReply>(request => new(request.Create ? [Open] : []));
        Assert.Null(await Requests.FindAsync(Open.Acts, Cancel));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Requests.AwaitAsync(Open.Acts, waits: false, _hsms.Folder, _clock, Cancel));

        Assert.Contains("--address 127.0.0.7", refusal.Remedy);
        Assert.Equal(OperationTexts.Code(Open.Acts), PendingRequests.FindAwaitedCode(refusal));
        Assert.Equal(Open, await Requests.ReadAwaitedAsync(refusal, Cancel));

        hsm.On<OpenRequestRequest, OpenRequestReply>(_ => new([Open with { Missing = 0 }]));
        Assert.Equal(0UL, (await Requests.AwaitAsync(Open.Acts, waits: false, _hsms.Folder, _clock, Cancel)).Missing);
    }

    [Theory]
    [InlineData(QuorumService.Cluster)]
    [InlineData(QuorumService.User)]
    [InlineData(QuorumService.Quorum)]
    public async Task Wait_reports_each_change_once_and_outlasts_a_restart_of_the_hsm(QuorumService service)
    {
        var hsm = _hsms.Add();
        var waiting = Requests.AwaitAsync(Open, _hsms.Folder, _clock, Cancel);
        foreach (var missing in new[] { 2, -1, 1, 0 })
        {
            var pause = await _clock.NextWaitAsync();
            hsm.On<OpenRequestRequest, OpenRequestReply>(request =>
            {
                if (missing < 0)
                {
                    throw new HsmRefusedException("", Ckr.DeviceError, "sealed");
                }

                return new(request.Service == (ulong)service && !request.Create ? [Open with { Missing = (ulong)missing }] : []);
            });
            _clock.Advance(pause);
        }

        Assert.Equal(0UL, (await waiting.WaitAsync(Waiting.Limit, Cancel)).Missing);
        Assert.Collection(
            _hsms.Folder.Reports,
            first => Assert.Contains("waits for 2 admins. Each admin runs", first.Text),
            second => Assert.EndsWith("waits for 1 admin.", second.Text)
        );
        Assert.EndsWith("--address 127.0.0.7", _hsms.Folder.Reports[0].Text);
    }

    [Fact]
    public async Task Wait_does_not_take_another_request_with_the_same_operations()
    {
        _hsms.Add().On<OpenRequestRequest, OpenRequestReply>(_ => new([Open with { Id = "other", Missing = 0 }]));
        var waiting = Requests.AwaitAsync(Open, _hsms.Folder, _clock, Cancel);
        _clock.Advance(await _clock.NextWaitAsync());

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => waiting.WaitAsync(Waiting.Limit, Cancel));

        Assert.Contains("Request 7 was rejected", refusal.Message);
    }

    [Theory]
    [InlineData("request 3 (code 12-34) waits", "12-34")]
    [InlineData("Quorum approval is required: request 3 (code 12-34) now waits", "12-34")]
    [InlineData("Quorum approval is required", null)]
    [InlineData("approved: request 3 (code 12-34) now waits", null)]
    public void Refusal_is_a_wait_only_when_it_names_a_request_that_lacks_approvals(string cause, string? code)
    {
        var refused = new HsmRefusedException("", Ckr.FunctionRejected, cause);

        Assert.Equal(code is not null, PendingRequests.IsWaiting(refused));
        Assert.Equal(code, PendingRequests.FindAwaitedCode(refused));
    }

    [Fact]
    public void Refusal_of_new_rights_names_its_request()
    {
        var refusal = new RefusalException("Admins approve new credentials and rights: request 3 (code 12-34) waits");

        Assert.Equal("12-34", PendingRequests.FindAwaitedCode(refusal));
    }

    [Fact]
    public async Task Wait_ends_when_the_hsm_stays_away()
    {
        _hsms.Add().Stop();
        var waiting = Requests.AwaitAsync(Open, _hsms.Folder, _clock, Cancel);
        _clock.Advance(await _clock.NextWaitAsync());
        await _clock.NextWaitAsync();
        _clock.Advance(TimeSpan.FromSeconds(61));

        await Assert.ThrowsAsync<HsmUnreachableException>(() => waiting.WaitAsync(Waiting.Limit, Cancel));
    }

    [Fact]
    public async Task Approval_with_passwords_passes_on_a_wrong_password()
    {
        var hsm = _hsms.Add();
        hsm.Refuse(Function.ApproveWithPasswords, Ckr.PinIncorrect, "wrong password");
        await Assert.ThrowsAsync<HsmRefusedException>(() => Requests.ApproveAsync(Open, [], "", Cancel));
    }

    [Fact]
    public async Task Hsm_gets_the_question_the_service_and_the_answer()
    {
        var hsm = _hsms.Add();
        var sent = new List<string>();
        hsm.On<OpenRequestRequest, OpenRequestReply>(request =>
        {
            sent.Add($"{request.Acts}/{request.Question}/{(QuorumService)request.Service}/{request.Create}");
            return new([Open with { Missing = 0 }]);
        });
        hsm.On<ApproveWithPasswordsRequest, ApproveWithPasswordsReply>(request =>
        {
            sent.Add($"{request.Id}/{request.Words[0].User}/{request.Answer}");
            return new();
        });

        await Requests.FindAsync("a", Cancel);
        await Requests.OpenAsync("b", "first", QuorumService.User, Cancel);
        await Requests.AwaitAsync("c", waits: true, _hsms.Folder, _clock, Cancel, "second");
        await Requests.ApproveAsync(Open, [new("alice", default, default)], "answer", Cancel);

        Assert.Equal("a//Cluster/False b/first/User/True c/second/Cluster/True id/alice/answer", string.Join(' ', sent));
    }

    [Fact]
    public async Task Refusal_of_an_hsm_leads_to_the_only_request_with_its_code_which_gets_all_signatures()
    {
        await using var site = new ScriptedServingHsm();
        var requests = new PendingRequests(site.Layout, site.Cluster);
        var refused = new HsmRefusedException("", Ckr.FunctionRejected, $"request 7 (code {OperationTexts.Code(Open.Acts)}) waits for 2 admins");
        site.Hsm.On((ListRequestsRequest _) => new ListRequestsReply([Open, Open]));
        await Assert.ThrowsAsync<RefusalException>(() => requests.ReadAwaitedAsync(refused, Cancel));
        site.Hsm.On((ListRequestsRequest _) => new ListRequestsReply([]));
        await Assert.ThrowsAsync<RefusalException>(() => requests.ReadAwaitedAsync(refused, Cancel));
        site.Hsm.On((ListRequestsRequest _) => new ListRequestsReply([Open with { Acts = "delete carl" }, Open]));
        site.Note(
            (ApproveRequestRequest asked) => $"{asked.Id} {asked.User} {asked.Signature.Span[0]} {asked.Answer}",
            new ApproveRequestReply(Open with { Missing = 0 })
        );

        var found = await requests.ReadAwaitedAsync(refused, Cancel);
        var approved = await requests.AddSignaturesAsync(found, [("alice", new byte[] { 1 }), ("bob", new byte[] { 2 })], "answer", Cancel);

        Assert.Equal((Open, 0UL), (found, approved.Missing));
        Assert.Equal("id alice 1 answer; id bob 2 answer", site.Calls);
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
