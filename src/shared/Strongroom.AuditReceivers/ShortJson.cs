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

    /// <summary>Shortens an object that is too long, and adds "shortenedFrom" with its length in bytes.</summary>
    public static string Of(string json)
    {
        if (Utf8Length(json) <= MaxBytes)
        {
            return json;
        }

        var prefix = string.Create(CultureInfo.InvariantCulture, $"{{\"shortenedFrom\":{Utf8Length(json)}");
        using var parsed = JsonDocument.Parse(json);
        var members = CutMembers(parsed.RootElement, MaxBytes - prefix.Length - ",}".Length);
        return members is "" ? prefix + "}" : prefix + "," + members + "}";
    }

    private static int Utf8Length(string text) => Encoding.UTF8.GetByteCount(text);

    // Shortens a value to `room` bytes. The result is longer if the value can't be cut that far.
    private static string Cut(JsonElement value, int room)
    {
        var text = value.GetRawText();
        if (Utf8Length(text) <= room)
        {
            return text;
        }

        return value.ValueKind switch
        {
            JsonValueKind.Object => "{" + CutMembers(value, room - "{}".Length) + "}",
            JsonValueKind.Array => "[" + JoinWithin([.. value.EnumerateArray().Select(item => ("", item))], room - "[]".Length) + "]",
            JsonValueKind.String => CutString(text, room - "...\"".Length) + "...\"",
            _ => text,
        };
    }

    // The shortest members are first, so the longest ones get all the room that is left.
    private static string CutMembers(JsonElement value, int room)
    {
        var shortestFirst = value.EnumerateObject().OrderBy(member => member.ToString().Length);
        return JoinWithin([.. shortestFirst.Select(member => (RawName(member), member.Value))], room);
    }

    // Returns "name": as it is written in the JSON, with the quotation marks and the colon.
    private static string RawName(JsonProperty member) => member.ToString()[..^member.Value.GetRawText().Length];

    // Gives each member an equal share of the remaining bytes. Drops a member that can't be cut to its share.
    private static string JoinWithin((string Name, JsonElement Value)[] members, int room)
    {
        List<string> parts = [];
        foreach (var (index, (name, value)) in members.Index())
        {
            var share = Math.Min(room, Math.Max(MinShare, room / (members.Length - index)));
            var text = name + Cut(value, share - Utf8Length(name) - 1); // 1 byte is for the comma
            if (Utf8Length(text) < share)
            {
                parts.Add(text);
                room -= Utf8Length(text) + 1;
            }
        }

        return string.Join(',', parts);
    }

    // Returns the opening quotation mark and as many whole characters as fit.
    private static string CutString(string quoted, int room)
    {
        var end = 1;
        var bytes = 1;
        while (end < quoted.Length - 1)
        {
            var characterLength = quoted.AsSpan(end) switch
            {
                ['\\', 'u', 'D' or 'd', '8' or '9' or 'A' or 'B' or 'a' or 'b', _, _, '\\', 'u', ..] => 12, // a surrogate pair
                ['\\', 'u', ..] => 6, // \uXXXX
                ['\\' or (>= '\uD800' and <= '\uDBFF'), ..] => 2, // a short escape, or an unescaped surrogate pair
                _ => 1,
            };
            bytes += Encoding.UTF8.GetByteCount(quoted.AsSpan(end, characterLength));
            if (bytes > room)
            {
                break;
            }

            end += characterLength;
        }

        return quoted[..end];
    }
}
