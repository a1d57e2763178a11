using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.AuditReceivers;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>Says who receives the trail, and how much of it one receiver has.</summary>
internal sealed class ForwardingFiles(string folder, string name, string to)
{
    private readonly string _positionFile = Path.Combine(folder, $"forwarded-{name}");

    public static List<ForwardSettings> ReadTrailReceivers(Layout layout, HsmRecord hsm) => Read(layout, hsm, onlyWithCalls: true);

    public static List<ForwardSettings> ReadAll(Layout layout, HsmRecord hsm) => Read(layout, hsm, onlyWithCalls: false);

    private static List<ForwardSettings> Read(Layout layout, HsmRecord hsm, bool onlyWithCalls)
    {
        var file = layout.HsmSettings(hsm.Id);
        List<ForwardSettings> receivers = [];
        foreach (var receiver in SavedJson.ReadNode(file)?["audit"]?["forward"] as JsonArray ?? [])
        {
            if (receiver is null || (onlyWithCalls && (bool?)receiver["calls"] != true))
            {
                continue;
            }

            var settings = new ForwardSettings
            {
                Name = $"{receiver["name"]}",
                Kind = Enum.Parse<ForwardKind>($"{receiver["kind"] ?? "syslog"}", ignoreCase: true),
                To = $"{receiver["to"]}",
                Ca = (string?)receiver["ca"],
                Calls = (bool?)receiver["calls"] == true,
            };
            if (settings.Check() is { } fault)
            {
                throw new RefusalException($"{file}: {fault}");
            }

            receivers.Add(settings);
        }

        return receivers;
    }

    /// <summary>Returns how far the trail was sent to the receiver. Part is empty if that is unknown.</summary>
    /// <remarks>Bytes counts what was sent. Ending is the end of the last line that was sent, in hex.</remarks>
    public (string Part, long Bytes, string Ending) ReadPosition()
    {
        var words = IfPresent.ReadText(_positionFile)?.Split(' ', 4) ?? [];

        // The line is "PART BYTES ENDING ADDRESS". Release 0.10.0 did not write the address.
        // It must match, because a new receiver can reuse the name of an old one.
        var hasOtherAddress = words.Length == 4 && words[3] != to;
        if (hasOtherAddress || words.Length < 2 || !long.TryParse(words[1], out var bytes))
        {
            return ("", 0, "");
        }

        return (words[0], bytes, words.ElementAtOrDefault(2) ?? "");
    }

    public void WritePosition(string part, long bytes, string ending) =>
        PrivateFile.Write(_positionFile, string.Create(CultureInfo.InvariantCulture, $"{part} {bytes} {ending} {to}"));
}
