using System.Text.Json.Nodes;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Evidence.Sections;

/// <summary>Counts which client has fetched which KMIP object. Some clients fetch a key for each request, so single calls are not listed.</summary>
internal sealed class KmipExports
{
    public const string EventName = "KmipGet";

    private readonly Dictionary<
        (string Client, TrueCaller User, string? Object, string? Error),
        (long Count, DateTimeOffset First, DateTimeOffset Last)
    > _gets = [];

    public void Add(JsonObject call, DateTimeOffset time)
    {
        var client = $"{call["requestParameters"]?["clientName"]}";
        var kindOfGet = (client, TrueCaller.Of(call), KmsStatements.ResourceOf(call), (string?)call["errorCode"]);
        var (count, first, last) = _gets.GetValueOrDefault(kindOfGet, (0, time, time));
        _gets[kindOfGet] = (count + 1, time < first ? time : first, time > last ? time : last);
    }

    public IEnumerable<EvidenceStatement> Statements()
    {
        foreach (var ((client, user, arn, error), (count, first, last)) in _gets.OrderBy(entry => entry.Value.First))
        {
            var when = count == 1 ? $"at {Period.Format(first)}" : $"{count} times from {Period.Format(first)} to {Period.Format(last)}";
            var result = error is null ? "The client received it, so this key exists outside the HSMs." : $"The KMS refused it with {error}.";
            var facts = new JsonObject
            {
                ["operation"] = EventName,
                ["client"] = client,
                ["user"] = user.Arn,
                ["object"] = arn,
                ["error"] = error,
                ["calls"] = count,
                ["first"] = Period.FormatIso(first),
                ["last"] = Period.FormatIso(last),
            };
            if (user.AssumedBy is not "")
            {
                facts["assumed_by"] = user.AssumedBy;
            }

            var text = $"The KMIP client {client} of {user.FullName} requested {arn ?? "an unknown object"} {when}. {result}";
            yield return EvidenceStatement.Warning(text, EvidenceStatement.KmsLogged, facts);
        }
    }
}
