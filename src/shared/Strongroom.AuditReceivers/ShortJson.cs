using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Strongroom.AuditReceivers;

/// <summary>Cuts the longest values of a JSON object until it fits into one syslog message. Short values stay, and each value keeps its type.</summary>
internal static class ShortJson
{
    /// <summary>By default, rsyslog splits a message after 8,096 bytes. The rest is for the message's header.</summary>
    public const int MaxBytes = 7680;

    // A member gets this much even if there are very many, so that some of them stay readable.
    private const int MinShare = 128;

    /// <summary>A shortened object has the member "shortenedFrom", with its original length in bytes.</summary>
    public static string Of(string json)
    {
        if (SizeOf(json) <= MaxBytes)
        {
            return json;
        }

        var start = string.Create(CultureInfo.InvariantCulture, $"{{\"shortenedFrom\":{SizeOf(json)}");
        using var parsed = JsonDocument.Parse(json);
        var members = CutMembers(parsed.RootElement, MaxBytes - start.Length - 2);
        return members is "" ? start + "}" : start + "," + members + "}";
    }

    private static int SizeOf(string text) => Encoding.UTF8.GetByteCount(text);

    // The result is longer than the room if the value can't be cut that far.
    private static string Cut(JsonElement value, int room)
    {
        var text = value.GetRawText();
        if (SizeOf(text) <= room)
        {
            return text;
        }

        return value.ValueKind switch
        {
            JsonValueKind.Object => "{" + CutMembers(value, room - 2) + "}",
            JsonValueKind.Array => "[" + Share([.. value.EnumerateArray().Select(item => ("", item))], room - 2) + "]",
            JsonValueKind.String => CutString(text, room - 4) + "...\"",
            _ => text,
        };
    }

    // The shortest members are first, so the longest ones get all the room that is left.
    private static string CutMembers(JsonElement value, int room) =>
        Share(
            [
                .. from member in value.EnumerateObject()
                let text = member.ToString()
                orderby text.Length
                select (text[..^member.Value.GetRawText().Length], member.Value),
            ],
            room
        );

    private static string Share((string Name, JsonElement Value)[] members, int room)
    {
        List<string> kept = [];
        foreach (var (index, (name, value)) in members.Index())
        {
            var share = Math.Min(room, Math.Max(MinShare, room / (members.Length - index)));
            var text = name + Cut(value, share - SizeOf(name) - 1);
            if (SizeOf(text) < share)
            {
                kept.Add(text);
                room -= SizeOf(text) + 1;
            }
        }

        return string.Join(',', kept);
    }

    // Returns the opening quotation mark and as many whole characters as fit.
    private static string CutString(string quoted, int room)
    {
        var end = 1;
        var size = 1;
        while (end < quoted.Length - 1)
        {
            var length = quoted.AsSpan(end) switch
            {
                ['\\', 'u', 'D' or 'd', '8' or '9' or 'A' or 'B' or 'a' or 'b', _, _, '\\', 'u', ..] => 12, // a surrogate pair
                ['\\', 'u', ..] => 6,
                ['\\' or (>= '\uD800' and <= '\uDBFF'), ..] => 2,
                _ => 1,
            };
            size += Encoding.UTF8.GetByteCount(quoted.AsSpan(end, length));
            if (size > room)
            {
                break;
            }

            end += length;
        }

        return quoted[..end];
    }
}
