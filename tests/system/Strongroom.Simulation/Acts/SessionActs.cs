using System.Xml.Linq;
using Strongroom.Aws.Identities;

namespace Strongroom.Simulation.Acts;

/// <summary>Temporary credentials from one server must work at all servers, also after a restore, until they expire.</summary>
internal static class SessionActs
{
    // Time passes during a call.
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    public static Act[] All => [new("begin-session", 8, 0, (site, _) => new("get temporary credentials", _ => BeginAsync(site)))];

    public static async Task CheckAsync(Site site)
    {
        if (site.Aws.Session is var (key, _, expires) && expires - DateTimeOffset.UtcNow is var left && left.Duration() > Margin)
        {
            var works = await site.Aws.TryAsync(key, "ListKeys", new(), "ExpiredTokenException") is not null;
            BrokenRuleException.ThrowIf(works != left > TimeSpan.Zero, "a session does not last as long as STS has said", $"{left} are left");
        }
    }

    private static async Task BeginAsync(Site site)
    {
        var answer = XDocument.Parse(await site.Aws.CallStsAsync("Version=2011-06-15&Action=GetSessionToken&DurationSeconds=129600"));
        var key = UniqueId.AccessKey(DateTimeOffset.UtcNow) with { Id = Part("AccessKeyId").Value, Secret = Part("SecretAccessKey").Value };
        site.Aws.Session = (key, Part("SessionToken").Value, (DateTimeOffset)Part("Expiration"));

        XElement Part(string name) => answer.Descendants().Single(element => element.Name.LocalName == name);
    }
}
