using System.Text;

namespace Strongroom.ProtocolGenerator;

/// <summary>Writes docs/reference/protocol.md.</summary>
internal static class Document
{
    public static string Generate(Schema schema)
    {
        var text = new StringBuilder();
        void Line(string line) => text.Append(line).Append('\n');
        void Table(IReadOnlyList<SchemaField> fields)
        {
            Line("| field | type | meaning |");
            Line("|---|---|---|");
            foreach (var field in fields)
            {
                Line($"| {field.Name} | {TypeOf(field)} | {field.Doc} |");
            }
        }

        Line("# The protocol");
        Line("");
        Line("Generated from `src/shared/Strongroom.Wire/protocol.json` by `tools/ProtocolGenerator`, like the codecs on both sides.");
        Line("");
        Line("A frame is a 4-byte big-endian length and one CBOR array (RFC 8949) of definite length.");
        Line("");
        Line(
            "- Request: `[id, function, epoch, sequence, field …]`. The client chooses the id. Epoch and sequence are the highest that the client has seen; an HSM that has not reached them yet does not answer with older data."
        );
        Line(
            "- An instance gives each request an id that none of its others has, whichever HSM gets it, and a repeated request keeps its id: by it the cluster carries out a change once, and counts a wrong password once."
        );
        Line(
            "- The ids of a session's requests must grow. If an HSM has executed an Update, Finish or SetPin, it gives a repetition the same answer, without a second effect. It keeps the output of a session's newest part for 30 to 60 seconds, and at most 128 MiB for all sessions."
        );
        Line(
            "- An HSM gives the first reply to the repetition of each request that changes a session, an object or a password, or that uses up an approval. Other HSMs recognise a repeated SetPin too."
        );
        Line(
            "- Reply: `[id, rv, epoch, sequence, field …]`. Replies come in any order. Where rv is not 0, the fields are the cause in words and, from version 5 on, a RefusalCode."
        );
        Line("- rv is a return value of PKCS#11 (CKR_…). An absent optional field is null. A struct is an array of its fields.");
        Line(
            "- Only definite lengths, unsigned integers in their shortest form, byte strings, text strings (UTF-8), arrays, true, false and null are in use; anything else ends the connection."
        );
        Line(
            "- A later version can add optional fields at the end of a request, a reply or a struct. Such a field is sent only on connections of that version or a later one. A reader treats a missing one as absent."
        );
        Line("- Readers of replies ignore fields that they don't know. A request with an unknown field ends the connection.");
        Line(
            "- Hello chooses the version. Without a common one, the HSM refuses with CKR_FUNCTION_FAILED if the client is too old, and with CKR_FUNCTION_NOT_SUPPORTED if the HSM is."
        );
        Line("- The control channel has no Hello. There, a request's epoch is the client's newest version, and 0 means version 4.");
        Line("- Readers check length, depth and count before they allocate.");
        Line("");
        Line(
            $"Versions: {string.Join(", ", schema.Versions)}. ALPN: `{schema.Alpn}`. {string.Join(" ", schema.Channels.Select(c => $"Channel `{c.Key}`: {c.Value}."))}"
        );
        Line("");
        Line("| limit | value |");
        Line("|---|---|");
        foreach (var (name, value) in schema.Limits)
        {
            Line($"| {name} | {value} |");
        }

        Line("");
        Line("## Enumerations");
        foreach (var item in schema.Enums)
        {
            Line("");
            Line($"**{item.Name}**: {item.Doc} {string.Join(", ", item.Values.Select(v => $"{v.Name} {v.Value}"))}.");
        }

        Line("");
        Line("## Structs");
        foreach (var item in schema.Structs)
        {
            Line("");
            Line($"### {item.Name}");
            Line(item.Doc);
            Line("");
            Table(item.Fields);
        }

        foreach (var channel in schema.Channels.Keys)
        {
            Line("");
            Line($"## Functions of the {channel} channel");
            foreach (var function in schema.Functions.Where(f => f.Channel == channel))
            {
                Line("");
                Line($"### {function.Number} {function.Name}");
                Line(function.Doc);
                if (!function.MayRepeat)
                {
                    Line("");
                    var rule = function.IsRecognised
                        ? "Sent again only with its first id, which the HSM recognises. Otherwise"
                        : "Not sent again when its answer was lost:";
                    Line($"{rule} {function.Once}.");
                }

                foreach (var (kind, fields) in new[] { ("Request", function.Request), ("Reply", function.Reply) })
                {
                    Line("");
                    Line(fields.Count == 0 ? $"{kind}: no fields." : $"{kind}:");
                    if (fields.Count > 0)
                    {
                        Line("");
                        Table(fields);
                    }
                }
            }
        }

        return text.ToString();
    }

    private static string TypeOf(SchemaField field)
    {
        var name = field.Kind is FieldKind.Bytes or FieldKind.Text ? $"{field.Type} ≤ {field.Max}" : field.Type;
        return name
            + (field.IsList ? $", list ≤ {field.List}" : "")
            + (field.Optional ? ", optional" : "")
            + (field.IsAdded ? $", since version {field.Since}" : "");
    }
}
