using System.Net;
using System.Net.Security;
using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Audit;
using Strongroom.Aws.Tls;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Remote;
using Strongroom.Manage.Tests.Deployment.Clusters.Settings;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Remote;

[Collection(nameof(TwoMachines))]
public sealed class RemoteControlPlaneTests(TestHsm hsm)
{
    private const string Listing = """{"Copies":[],"Failure":"the answer","ExpiredBefore":null}""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Question_is_repeated_only_after_a_denial_and_its_answer_gets_a_receipt()
    {
        await using var reader = new HsmClient(hsm.Options);
        await reader.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        Queue<(int Status, string Type, string Body)> answers = new();
        var asked = "";
        var receipt = "";
        await using var server = await ScriptedServer.StartAsync(async http =>
        {
            using var body = new MemoryStream();
            await http.Request.Body.CopyToAsync(body, http.RequestAborted);
            var question = ReaderQuestions.Parse(body.ToArray());
            asked = $"{http.Request.Path.Value} {question?.Name} {question?.Input}";
            var answer = answers.Dequeue();
            receipt = ReaderReceipt.TextOf(ReaderQuestions.DigestOf(question!, Encoding.UTF8.GetBytes(answer.Body)));
            http.Response.StatusCode = answer.Status;
            http.Response.ContentType = answer.Type;
            await http.Response.WriteAsync(answer.Body, http.RequestAborted);
        });
        using var remote = new RemoteControlPlane(server.Url, null, reader);
        (int Denials, int Status, string Type, string Body, string Refusal)[] failures =
        [
            (3, 403, "text/plain", "Not an auditor.", "refused: Not an auditor."),
            (0, 500, "text/plain", new string('x', 1001), $"refused: {new string('x', 1000)}."),
            (0, 404, "text/html", "a page", "refused: HTTP status 404."),
            (0, 200, "application/json", "null", "gave no answer: it is null."),
        ];

        Script(3, (200, "application/json", Listing));
        Assert.Equal("the answer", (await AskAsync()).Failure);
        Assert.Equal("/strongroom/logs ListAuditCopies \"cluster\"", asked);
        Assert.Equal(receipt, Assert.Single(remote.Receipts));

        foreach (var failure in failures)
        {
            Script(failure.Denials, (failure.Status, failure.Type, failure.Body));
            Assert.Equal($"{server.Url} {failure.Refusal}", (await Assert.ThrowsAsync<RefusalException>(AskAsync)).Message);
        }

        void Script(int denials, (int, string, string) last) => answers = new(Enumerable.Repeat((403, "text/plain", "sealed"), denials).Append(last));

        Task<AuditCopies> AskAsync() => remote.AskAsync(ControlRequests.ListAuditCopies, "cluster", Cancel);
    }

    [Fact]
    public async Task Endpoint_is_trusted_only_with_a_certificate_from_the_given_CA()
    {
        await using var reader = new HsmClient(hsm.Options);
        await reader.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        using var authority = new TestAuthority("endpoint");
        using var certificate = authority.IssueServer(IPAddress.Loopback);
        var context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        await using var server = await ScriptedServer.StartAsync(http => http.Response.WriteAsync(Listing, http.RequestAborted), new TlsServer(() => context));
        var url = new Uri($"https://127.0.0.1:{server.Url.Port}");
        using var trusting = new RemoteControlPlane(url, authority.Pem, reader);
        using var other = new RemoteControlPlane(url, hsm.Customer.Pem, reader);

        Assert.Equal("the answer", (await trusting.AskAsync(ControlRequests.ListAuditCopies, "a", Cancel)).Failure);
        await Assert.ThrowsAsync<RefusalException>(() => other.AskAsync(ControlRequests.ListAuditCopies, "a", Cancel));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            trusting.AskAsync(ControlRequests.ListAuditCopies, "a", new CancellationToken(canceled: true))
        );
    }
}
