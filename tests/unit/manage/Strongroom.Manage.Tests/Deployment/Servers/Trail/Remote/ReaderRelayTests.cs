using System.Net;
using System.Text.Json;
using Strongroom.Aws;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Remote;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Remote;

public sealed class ReaderRelayTests : IDisposable
{
    private static readonly SignedQuestion Question = new("ListAuditCopies", "\"cluster\"", new byte[32], [1], new byte[64]);

    private readonly TemporaryDirectory _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("ListAuditCopies", "", HttpStatusCode.OK, null)]
    [InlineData("ListAuditCopies", "denied", HttpStatusCode.Forbidden, "AccessDenied")]
    [InlineData("ListAuditCopies", "broken", HttpStatusCode.InternalServerError, "InternalFailure")]
    [InlineData("ListAuditCopies", "unlisted", HttpStatusCode.InternalServerError, "InternalFailure")]
    [InlineData("ReadClientCertificate", "", HttpStatusCode.Forbidden, "AccessDenied")]
    public async Task Status_tells_a_denial_from_a_failure(string name, string fault, HttpStatusCode status, string? error)
    {
        var answers = new ControlAnswers();
        answers.Add(ControlRequests.AnswerReader, _ => Answer(fault));
        var relay = new ReaderRelay(new(new Layout(_folder.Path), answers), TimeProvider.System);
        var call = new ServedCall("logs");
        Assert.Equal("/strongroom/logs", relay.Path);
        await using var server = await ScriptedServer.StartAsync(http => relay.AnswerAsync(http, call));
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var json = JsonSerializer.SerializeToUtf8Bytes(Question with { Name = name }, ControlRequests.AnswerReader.Input);

        // More questions than may be open at once, so each must free its place.
        for (var round = 0; round < 10; round++)
        {
            using var content = new ByteArrayContent(json);
            using var response = await client.PostAsync(server.Url, content, Cancel);

            Assert.Equal((status, error), (response.StatusCode, call.Error));
            Assert.Equal(call.Message ?? "[1]", await response.Content.ReadAsStringAsync(Cancel));
        }
    }

    [Fact]
    public async Task Question_is_not_run_when_no_HSM_permits_it()
    {
        var answers = new ReaderAnswers(new Layout(_folder.Path), (_, _) => throw new InvalidOperationException());
        var query = new EvidenceQuery("cluster", null, DateTimeOffset.UnixEpoch, false);
        var input = JsonSerializer.Serialize(query, ReaderQuestions.CollectEvidence.Input);

        var refusal = await Assert.ThrowsAsync<AwsException>(() => answers.AnswerAsync(Question with { Name = "CollectEvidence", Input = input }, Cancel));

        Assert.Equal(("AccessDenied", "this machine has no HSM of the cluster"), (refusal.Code, refusal.Message));
    }

    [Fact]
    public void Digest_covers_the_reader_the_question_and_the_answer()
    {
        byte[][] digests =
        [
            ReaderQuestions.DigestOf(Question, [1]),
            ReaderQuestions.DigestOf(Question, [2]),
            ReaderQuestions.DigestOf(Question with { Instance = [1] }, [1]),
            ReaderQuestions.DigestOf(Question with { Name = "other" }, [1]),
            ReaderQuestions.DigestOf(Question with { Input = "other" }, [1]),
        ];

        Assert.Distinct(digests.Select(digest => Convert.ToHexString(digest)));
    }

    [Fact]
    public async Task Ninth_open_question_is_refused_and_its_connection_is_closed()
    {
        var (answers, open) = (new ControlAnswers(), 0);
        var answer = new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        answers.Add(ControlRequests.AnswerReader, (_, cancel) =>
            Interlocked.Increment(ref open) > 8 ? Task.FromResult("[]"u8.ToArray()) : answer.Task.WaitAsync(cancel)
        );
        var relay = new ReaderRelay(new(new Layout(_folder.Path), answers), TimeProvider.System);
        await using var server = await ScriptedServer.StartAsync(http => relay.AnswerAsync(http, new ServedCall("logs")));
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        var first = Task.WhenAll(Enumerable.Range(0, 8).Select(_ => AskAsync()));
        await Waiting.UntilAsync(() => Volatile.Read(ref open) == 8);
        var ninth = await AskAsync();
        answer.SetResult("[]"u8.ToArray());

        Assert.Equal("Forbidden text/plain True", ninth);
        Assert.All(await first, result => Assert.Equal("OK application/json False", result));

        async Task<string> AskAsync()
        {
            using var content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(Question, ControlRequests.AnswerReader.Input));
            using var response = await client.PostAsync(server.Url, content, Cancel);
            return $"{response.StatusCode} {response.Content.Headers.ContentType?.MediaType} {response.Headers.ConnectionClose == true}";
        }
    }

    private static byte[] Answer(string fault) =>
        fault switch
        {
            "denied" => throw new AwsException("AccessDenied", "not an auditor"),
            "broken" => throw new RefusalException("The disk has failed."),
            "unlisted" => throw new IOException("Try again."),
            _ => "[1]"u8.ToArray(),
        };
}
