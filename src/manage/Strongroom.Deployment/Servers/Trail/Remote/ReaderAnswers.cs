using System.Text;
using System.Text.Json;
using Strongroom.Aws;
using Strongroom.Client;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail.Remote;

/// <summary>
/// Answers <see cref="ReaderQuestions"/> in the control plane. An HSM of the cluster checks the reader's login, and logs the answer's digest. So the servers
/// can neither ask by themselves nor change an answer.
/// </summary>
public sealed class ReaderAnswers
{
    internal const string Denied = "AccessDenied";

    private readonly Layout _layout;
    private readonly ControlAnswers _answers = new();

    public ReaderAnswers(Layout layout, Func<EvidenceQuery, CancellationToken, Task<JsonElement>> collectEvidence)
    {
        _layout = layout;
        _answers.Add(ReaderQuestions.CollectEvidence, collectEvidence);
        AuditArchiveRelay.AddTo(_answers, (cluster, cancel) => ArchivedAuditLogs.ListAsync(layout, cluster, cancel));
    }

    /// <exception cref="AwsException">No HSM of this machine permits the question.</exception>
    public async Task<byte[]> AnswerAsync(SignedQuestion question, CancellationToken cancel)
    {
        await PermitAsync(question, digest: [], cancel); // Checks the reader's login before any work.
        var answer = await _answers.RunAsync(question.Name, Encoding.UTF8.GetBytes(question.Input), cancel);
        if (answer.Length > ReaderQuestions.MaxAnswer)
        {
            throw new RefusalException($"The answer has more than {ReaderQuestions.MaxAnswer >> 20} MiB. Divide the period.");
        }

        await PermitAsync(question, ReaderQuestions.DigestOf(question, answer), cancel); // The HSM logs the digest.
        return answer;
    }

    private async Task PermitAsync(SignedQuestion question, byte[] digest, CancellationToken cancel)
    {
        var cluster = ReaderQuestions.FindCluster(question) ?? throw new AwsException(Denied, "readers can't ask this");
        var text = ReaderQuestions.TextOf(question.Name, question.Input);
        var request = new PermitReadingRequest(question.Instance, question.Ticket, text, question.Signature, digest);
        var cause = "this machine has no HSM of the cluster";
        foreach (var hsm in DeploymentFile.Read(_layout).Hsms.Where(hsm => hsm.Cluster == cluster))
        {
            cause = await FindRefusalAsync(hsm.Id, request, cancel);
            if (cause is "") // The HSM has permitted the question.
            {
                return;
            }
        }

        throw new AwsException(Denied, cause);
    }

    // Returns why the HSM refuses, or "" if it permits the reading.
    private async Task<string> FindRefusalAsync(HsmId hsm, PermitReadingRequest request, CancellationToken cancel)
    {
        try
        {
            await using var control = new ControlClient(_layout.ControlSocket(hsm));
            return (await control.PermitReadingAsync(request, cancel)).Cause;
        }
        catch (HsmRefusedException refused)
        {
            return refused.Cause;
        }
        catch (HsmUnreachableException)
        {
            return "this machine's HSM does not answer";
        }
    }
}
