using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Servers.Trail.Remote;

/// <summary>The questions that a cluster's admins and auditors may send to the endpoint from their own computers.</summary>
public static class ReaderQuestions
{
    /// <summary>The size of the largest answer in bytes.</summary>
    public const int MaxAnswer = 128 << 20;

    internal const string Path = "/strongroom/logs";

    // The limits of PermitReadingRequest.
    private const int MaxText = 1024;
    private const int MaxTicket = 512;

    /// <summary>Returns the part of the evidence that only a machine of the cluster can collect.</summary>
    public static ControlRequest<EvidenceQuery, JsonElement> CollectEvidence { get; } = new(nameof(CollectEvidence));

    /// <summary>Returns the text that the reader signs.</summary>
    internal static string TextOf(string name, string input) => $"{name} {input}";

    /// <summary>Returns the digest that the HSM logs.</summary>
    internal static byte[] DigestOf(SignedQuestion question, byte[] answer)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(question.Instance);
        hash.AppendData(Encoding.UTF8.GetBytes($"{TextOf(question.Name, question.Input)}\n"));
        hash.AppendData(answer);
        return hash.GetHashAndReset();
    }

    /// <summary>Returns null unless the JSON is a question that readers may ask.</summary>
    internal static SignedQuestion? Parse(byte[] json)
    {
        try
        {
            var question = JsonSerializer.Deserialize(json, ControlRequests.AnswerReader.Input);
            return question is not null && FindCluster(question) is not null ? question : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns the cluster that a question is about. Returns null if readers may not ask it.</summary>
    /// <exception cref="JsonException">The input is not valid.</exception>
    internal static string? FindCluster(SignedQuestion question)
    {
        if (question is not { Name: { } name, Input: { } input, Instance.Length: 32, Ticket.Length: <= MaxTicket, Signature.Length: 64 })
        {
            return null;
        }

        if (name.Length + input.Length >= MaxText || !input.All(letter => char.IsBetween(letter, ' ', '~')))
        {
            return null;
        }

        return name switch
        {
            nameof(CollectEvidence) => JsonSerializer.Deserialize(input, CollectEvidence.Input)?.Cluster,
            nameof(ControlRequests.ListAuditCopies) => JsonSerializer.Deserialize(input, ControlRequests.ListAuditCopies.Input),
            nameof(ControlRequests.ReadAuditCopy) => JsonSerializer.Deserialize(input, ControlRequests.ReadAuditCopy.Input)?.Cluster,
            _ => null,
        };
    }
}
