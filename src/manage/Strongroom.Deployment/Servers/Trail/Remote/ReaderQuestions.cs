using System.Text.Json;
using Strongroom.Client;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail.Remote;

/// <summary>The requests to the control plane that a cluster's admins and auditors may send from their own computers. All others are refused.</summary>
internal static class ReaderQuestions
{
    public const string Path = "/strongroom/logs";

    // The limits of PermitReadingRequest.
    private const int MaxText = 1024,
        MaxTicket = 512;

    /// <summary>Returns the text that the reader signs.</summary>
    public static string TextOf(string name, string input) => $"{name} {input}";

    /// <summary>Returns null unless the JSON is a question that readers may ask.</summary>
    public static SignedQuestion? Parse(byte[] json)
    {
        try
        {
            var question = JsonSerializer.Deserialize(json, ControlRequests.PermitReading.Input);
            return question is not null && FindCluster(question) is not null ? question : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Asks an HSM of the cluster that the question is about. Returns why the question is refused, or an empty text.</summary>
    public static async Task<string> PermitAsync(Layout layout, SignedQuestion question, CancellationToken cancel)
    {
        var (cluster, cause) = (FindCluster(question), "this machine has no HSM of the cluster");
        var request = new PermitReadingRequest(question.Instance, question.Ticket, TextOf(question.Name, question.Input), question.Signature);
        foreach (var hsm in DeploymentFile.Read(layout).Hsms.Where(hsm => cluster is not null && hsm.Cluster == cluster))
        {
            try
            {
                await using var control = new ControlClient(layout.ControlSocket(hsm.Id));
                cause = (await control.PermitReadingAsync(request, cancel)).Cause;
            }
            catch (Exception silent) when (silent is HsmRefusedException or HsmUnreachableException)
            {
                cause = "this machine's HSM does not answer, or runs an earlier release";
            }

            if (cause is "")
            {
                break;
            }
        }

        return cause;
    }

    private static string? FindCluster(SignedQuestion question)
    {
        // The control plane's socket takes one line.
        if (
            question is not { Name: { } name, Input: { } input, Instance.Length: 32, Ticket.Length: <= MaxTicket, Signature.Length: 64 }
            || name.Length + input.Length >= MaxText
            || !input.All(letter => char.IsBetween(letter, ' ', '~'))
        )
        {
            return null;
        }

        return name switch
        {
            nameof(ControlRequests.CollectEvidence) => JsonSerializer.Deserialize(input, ControlRequests.CollectEvidence.Input)?.Cluster,
            nameof(ControlRequests.ListAuditCopies) => JsonSerializer.Deserialize(input, ControlRequests.ListAuditCopies.Input),
            nameof(ControlRequests.ReadAuditCopy) => JsonSerializer.Deserialize(input, ControlRequests.ReadAuditCopy.Input)?.Cluster,
            _ => null,
        };
    }
}
