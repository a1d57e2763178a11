using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Serving;

/// <summary>What load balancers and Prometheus see of a server.</summary>
public sealed class WatchedServerTests : IAsyncLifetime
{
    private readonly ServedApi _api = new();

    public ValueTask InitializeAsync() => _api.InitializeAsync();

    public ValueTask DisposeAsync() => _api.DisposeAsync();

    [Fact]
    public async Task Healthz_answers_without_a_signature_and_signed_requests_get_AWSs_answers()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var http = new HttpClient { BaseAddress = _api.Url };
        using var healthy = await Waiting.ForAsync(() => http.GetAsync(new Uri("/healthz", UriKind.Relative), cancel), answer => answer.IsSuccessStatusCode);
        Assert.Equal((200, "ok\n"), ((int)healthy.StatusCode, await healthy.Content.ReadAsStringAsync(cancel)));

        // The AWS CLI sends this request for the bucket "healthz" when its shell sets this server as the endpoint of all services.
        using var request = new HttpRequestMessage(HttpMethod.Get, "/healthz");
        request.Headers.TryAddWithoutValidation("Authorization", "AWS4-HMAC-SHA256 Credential=AKIA/20261221/xx-central-1/s3/aws4_request");
        using var bucket = await http.SendAsync(request, cancel);
        Assert.Equal(400, (int)bucket.StatusCode);
        Assert.Contains("<Code>InvalidAction</Code>", await bucket.Content.ReadAsStringAsync(cancel), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Healthz_names_the_reason_without_the_details_and_checks_once_for_many_requests()
    {
        var (checks, asked) = (0, 0);
        var allAsked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var health = WatchedServer.CacheHealthCheck(
            async _ =>
            {
                Interlocked.Increment(ref checks);
                await allAsked.Task;
                return new Trouble("the log can't be written", "/srv/secret/path");
            },
            new TestClock()
        );
        var server = new WatchedServer("kms", new CallCounters(), health, (_, _) => throw new InvalidOperationException());
        var answers = new ConcurrentBag<string>();
        await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => Task.Run(AskAsync)));
        Assert.Equal("503 the log can't be written\n", Assert.Single(answers.Distinct()));
        Assert.Equal(1, checks);

        // The check ends only when all requests are waiting for it.
        async Task AskAsync()
        {
            var http = new DefaultHttpContext();
            (http.Request.Method, http.Request.Path, http.Response.Body) = ("GET", "/healthz", new MemoryStream());
            var answering = server.AnswerAsync(http);
            if (Interlocked.Increment(ref asked) == 200)
            {
                allAsked.SetResult();
            }

            await answering;
            http.Response.Body.Position = 0;
            answers.Add($"{http.Response.StatusCode} {await new StreamReader(http.Response.Body).ReadToEndAsync(CancellationToken.None)}");
        }
    }

    [Fact]
    public async Task Calls_are_counted_by_operation_result_and_code()
    {
        Assert.Equal(200, (await new TestRequest { Key = _api.Admin }.SendAsync(_api.Url)).Status);
        await CallAsync("BaldrApiService.DeleteCluster", """{"ClusterId":"cluster-abcdefghijk"}""");
        await CallAsync("BaldrApiService.DeleteBackup", """{"BackupId":"backup-abcdefghijk"}""");
        await CallAsync("BaldrApiService.GetResourcePolicy", "{}");
        await CallAsync("BaldrApiService.Nonsense", "{}");
        await TestRequest.Sts(_api.Admin, "GetCallerIdentity").SendAsync(_api.Url);
        await TestRequest.Sts(_api.Admin, "Nonsense").SendAsync(_api.Url);

        // The server counts a call after it has sent the answer.
        await Waiting.UntilAsync(() => _api.Calls.Read().Sum(counter => (long)counter.Value) >= 12);
        var counters = _api.Calls.Read().Where(counter => counter.Value > 0).Select(counter => $"{counter.Name} {counter.Value}");
        Assert.Equal(
            [
                """strongroom_call_errors_total{api="cloudhsm",operation="DeleteBackup",code="CloudHsmInternalFailureException"} 1""",
                """strongroom_call_errors_total{api="cloudhsm",operation="DeleteCluster",code="CloudHsmResourceNotFoundException"} 1""",
                """strongroom_call_errors_total{api="cloudhsm",operation="GetResourcePolicy",code="InternalFailure"} 1""",
                """strongroom_call_errors_total{api="cloudhsm",operation="unknown",code="UnknownOperationException"} 1""",
                """strongroom_call_errors_total{api="sts",operation="unknown",code="InvalidAction"} 1""",
                """strongroom_calls_total{api="cloudhsm",operation="DeleteBackup",result="failed"} 1""",
                """strongroom_calls_total{api="cloudhsm",operation="DeleteCluster",result="refused"} 1""",
                """strongroom_calls_total{api="cloudhsm",operation="DescribeClusters",result="ok"} 1""",
                """strongroom_calls_total{api="cloudhsm",operation="GetResourcePolicy",result="failed"} 1""",
                """strongroom_calls_total{api="cloudhsm",operation="unknown",result="refused"} 1""",
                """strongroom_calls_total{api="sts",operation="GetCallerIdentity",result="ok"} 1""",
                """strongroom_calls_total{api="sts",operation="unknown",result="refused"} 1""",
            ],
            counters.Order(StringComparer.Ordinal)
        );
        var described = _api.Calls.ReadLatencies().Single(one => one.Labels == """api="cloudhsm",operation="DescribeClusters" """.Trim());
        Assert.Equal(1UL, described.Counts.Aggregate(0UL, (sum, count) => sum + count));
        Assert.True(described.Sum > 0);
    }

    private async Task CallAsync(string target, string body)
    {
        var request = new TestRequest { Key = _api.Admin, Body = body };
        request.Headers["X-Amz-Target"] = target;
        await request.SendAsync(_api.Url);
    }
}
