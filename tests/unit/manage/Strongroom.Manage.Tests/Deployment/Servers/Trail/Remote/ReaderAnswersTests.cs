using System.Text.Json;
using Strongroom.Aws;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Remote;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Remote;

public sealed class ReaderAnswersTests
{
    [Theory]
    [InlineData("ListAuditCopies", MachineFolder.ClusterName, "this machine's HSM does not answer")]
    [InlineData("ListAuditCopies", "cluster-zzzzzzzzzzz", "this machine has no HSM of the cluster")]
    [InlineData("ReadClientCertificate", MachineFolder.ClusterName, "readers can't ask this")]
    public async Task Question_is_denied_when_no_HSM_permits_it(string name, string cluster, string cause)
    {
        using var machine = new MachineFolder();
        machine.AddHsm();
        var answers = new ReaderAnswers(machine.Layout, (_, _) => throw new InvalidOperationException());
        var question = new SignedQuestion(name, $"\"{cluster}\"", new byte[32], [], new byte[64]);

        var refusal = await Assert.ThrowsAsync<AwsException>(() => answers.AnswerAsync(question, TestContext.Current.CancellationToken));

        Assert.Equal(("AccessDenied", cause), (refusal.Code, refusal.Message));
    }

    [Fact]
    public async Task Answer_leaves_only_when_an_HSM_permits_the_question_and_then_its_digest()
    {
        await using var machine = new ScriptedHsms();
        machine.Add();
        var answers = new ReaderAnswers(machine.Layout, (query, _) => Task.FromResult(JsonSerializer.SerializeToElement(query.Cluster)));
        var input = JsonSerializer.Serialize(new EvidenceQuery(MachineFolder.ClusterName, null, default, false), ReaderQuestions.CollectEvidence.Input);
        var question = new SignedQuestion("CollectEvidence", input, new byte[32], [1], new byte[64]);
        Assert.Equal("unknown function", (await Assert.ThrowsAsync<AwsException>(AskAsync)).Message);
        List<string> asked = [];
        machine
            .Add()
            .On<PermitReadingRequest, PermitReadingReply>(request =>
            {
                var digest = Convert.ToHexString(request.Answer.Span);
                asked.Add($"{request.Instance.Length} {request.Ticket.Length} {request.Signature.Length} {request.Question} {digest}");
                return new(asked.Count == 4 ? "the audit log is full" : "");
            });

        var answer = await AskAsync();

        var text = $"32 1 64 CollectEvidence {input} ";
        Assert.Equal(MachineFolder.ClusterName, JsonSerializer.Deserialize<string>(answer));
        Assert.Equal([text, text + Convert.ToHexString(ReaderQuestions.DigestOf(question, answer))], asked);
        Assert.Equal("the audit log is full", (await Assert.ThrowsAsync<AwsException>(AskAsync)).Message);

        Task<byte[]> AskAsync() => answers.AnswerAsync(question, TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData(32, 512, 64, 1006, true)]
    [InlineData(31, 512, 64, 1, false)]
    [InlineData(32, 513, 64, 1, false)]
    [InlineData(32, 512, 65, 1, false)]
    [InlineData(32, 512, 64, 1007, false)]
    public void Question_must_fit_into_the_request_to_the_HSM(int instance, int ticket, int signature, int letters, bool fits)
    {
        var cluster = new string('~', letters);
        var question = new SignedQuestion("ListAuditCopies", $"\"{cluster}\"", new byte[instance], new byte[ticket], new byte[signature]);

        Assert.Equal(fits ? cluster : null, ReaderQuestions.FindCluster(question));
    }

    [Fact]
    public void Question_for_a_range_names_its_cluster()
    {
        var input = JsonSerializer.Serialize(new AuditCopyRange("cluster", new("hsm-a", 1, 0), 0, 1), ControlRequests.ReadAuditCopy.Input);

        Assert.Equal("cluster", ReaderQuestions.FindCluster(new("ReadAuditCopy", input, new byte[32], [], new byte[64])));
    }

    [Theory]
    [InlineData("\"cluster\"", true)]
    [InlineData("\"cl\u00fcster\"", false)]
    [InlineData("\n\"cluster\"", false)]
    [InlineData("\"cluster", false)]
    public void Question_must_be_printable_JSON(string input, bool isTaken)
    {
        var question = new SignedQuestion("ListAuditCopies", input, new byte[32], [], new byte[64]);
        var json = JsonSerializer.SerializeToUtf8Bytes(question, ControlRequests.AnswerReader.Input);

        Assert.Equal(isTaken, ReaderQuestions.Parse(json) is not null);
    }

    [Fact]
    public async Task Copies_are_listed_unless_the_HSM_refuses_with_its_own_cause()
    {
        await using var machine = new ScriptedHsms();
        var hsm = machine.Add();
        var answers = new ReaderAnswers(machine.Layout, (_, _) => throw new InvalidOperationException());
        var input = $"\"{MachineFolder.ClusterName}\"";
        var question = new SignedQuestion("ListAuditCopies", input, new byte[32], [1], new byte[64]);

        hsm.On<PermitReadingRequest, PermitReadingReply>(_ => new(""));
        Assert.Empty(JsonSerializer.Deserialize(await AskAsync(), ControlRequests.ListAuditCopies.Output)!.Copies);

        hsm.Refuse(Function.PermitReading, Ckr.PinIncorrect, "the login has ended");
        Assert.Equal("the login has ended", (await Assert.ThrowsAsync<AwsException>(AskAsync)).Message);

        Task<byte[]> AskAsync() => answers.AnswerAsync(question, TestContext.Current.CancellationToken);
    }
}
