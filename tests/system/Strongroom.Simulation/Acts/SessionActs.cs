using System.Xml.Linq;
using Strongroom.Aws.Identities;

namespace Strongroom.Simulation.Acts;

/// <summary>Temporary credentials from one server must work at all servers, also after a restore, until they expire or a machine is removed.</summary>
internal static class SessionActs
{
    private const string SealingKey = $"{Model.Iam}/key-of-sessions";

    // Time passes during a call.
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    public static Act[] All => [new("begin-session", 8, 0, (site, _) => new("get temporary credentials", _ => BeginAsync(site)))];

    /// <summary>Records that the key of all sessions was replaced. A restore can bring the old one back.</summary>
    public static void NoteEnd(Site site) => site.Model.Set(SealingKey, site.Model.NewName("key"));

    public static async Task CheckAsync(Site site)
    {
        if (site.Aws.Session is not var (key, _, expires, sealedBy))
        {
            return;
        }

        var (left, present) = (expires - DateTimeOffset.UtcNow, site.Model.Facts[SealingKey]);
        if (!present.Overlaps(sealedBy))
        {
            var works = await site.Aws.TryAsync(key, "ListKeys", new(), "ExpiredTokenException", "UnrecognizedClientException") is not null;
            BrokenRuleException.ThrowIf(works, "a session outlasts the removal of a machine", site.Here.Name);
        }
        else if (present.SetEquals(sealedBy) && left.Duration() > Margin)
        {
            var works = await site.Aws.TryAsync(key, "ListKeys", new(), "ExpiredTokenException") is not null;
            BrokenRuleException.ThrowIf(works != left > TimeSpan.Zero, "a session does not last as long as STS has said", $"{left} are left");
        }
    }

    private static async Task BeginAsync(Site site)
    {
        var answer = XDocument.Parse(await site.Aws.CallStsAsync("Version=2011-06-15&Action=GetSessionToken&DurationSeconds=129600"));
        var key = UniqueId.NewAccessKey(DateTimeOffset.UtcNow) with { Id = Part("AccessKeyId").Value, Secret = Part("SecretAccessKey").Value };
        site.Aws.Session = (key, Part("SessionToken").Value, (DateTimeOffset)Part("Expiration"), [.. site.Model.Facts[SealingKey]]);

        XElement Part(string name) => answer.Descendants().Single(element => element.Name.LocalName == name);
    }
}
