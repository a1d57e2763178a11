using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Remote;
using Strongroom.Evidence.Gathering;

namespace Strongroom.Manage.Tests.Evidence;

/// <summary>Neither an auditor's computer nor a machine trusts the other.</summary>
public sealed class RemoteReadingTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("ListAuditCopies", "\"cluster-a\"", true)]
    [InlineData("CollectEvidence", """{"Cluster":"c","Since":null,"Until":"2026-01-01T00:00:00Z","WithRules":true}""", true)]
    [InlineData("CollectEvidence", "{}", false)]
    [InlineData("ListAuditCopies", "null", false)]
    [InlineData("ListAuditCopies", "\"cluster-a\"\n", false)]
    [InlineData("ReadClientCertificate", "\"cluster-a\"", false)]
    [InlineData("Reload", "\"\"", false)]
    [InlineData(null, null, false)]
    public void Readers_can_send_only_the_questions_about_logs(string? name, string? input, bool isAccepted)
    {
        var question = new JsonObject
        {
            ["Name"] = name,
            ["Input"] = input,
            ["Instance"] = Convert.ToBase64String(new byte[32]),
            ["Ticket"] = "",
            ["Signature"] = Convert.ToBase64String(new byte[64]),
        };

        Assert.Equal(isAccepted, ReaderQuestions.Parse(System.Text.Encoding.UTF8.GetBytes(question.ToJsonString())) is not null);
    }

    [Theory]
    [InlineData("trails/1/2026-01-01.0001.marks", true)]
    [InlineData("restore-tests/hsm-aaaaaaaaaaa/hsm.crt", true)]
    [InlineData("verify.sh", false)]
    [InlineData("logs/hsm-aaaaaaaaaaa/hsm.crt", false)]
    [InlineData("trails/1/..", false)]
    [InlineData("trails/1/../../../profile", false)]
    [InlineData("/trails/1/a", false)]
    public async Task A_machine_can_write_only_into_its_own_part_of_the_evidence(string path, bool isAccepted)
    {
        var answers = new ControlAnswers();
        var sent = new SentEvidence(new(null, [], [], []), null, new() { [path] = [1] }, [], []);
        answers.Add(ReaderQuestions.CollectEvidence, _ => JsonSerializer.SerializeToElement(sent, SentJson.Default.SentEvidence));
        var machine = new ControlPlaneClient(new(_folder.Path), answers);

        var failure = await Record.ExceptionAsync(() =>
            SentEvidence.FetchAsync(machine, new("cluster", null, default, WithRules: false), _folder.Path, TestContext.Current.CancellationToken)
        );

        Assert.Equal(isAccepted ? null : typeof(RefusalException), failure?.GetType());
        Assert.Equal(isAccepted ? 1 : 0, Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Length);
    }
}
