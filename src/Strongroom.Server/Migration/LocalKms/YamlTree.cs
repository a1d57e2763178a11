using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Strongroom.Server.Migration.LocalKms;

/// <summary>Reads one YAML document. Every scalar becomes a text. An alias may refer only to a scalar, so that a small file can't become a huge tree.</summary>
internal sealed class YamlTree(IParser parser)
{
    private const int Deepest = 16;

    private readonly Dictionary<AnchorName, string> _anchors = [];

    /// <returns>Null for an empty file.</returns>
    /// <exception cref="FormatException">The text is not such a document. The message has the line, but no text of the file.</exception>
    public static JsonNode? Parse(string text)
    {
        try
        {
            var parser = new Parser(new StringReader(text));
            parser.Consume<StreamStart>();
            return parser.TryConsume<DocumentStart>(out _) ? new YamlTree(parser).Read(0) : null;
        }
        catch (Exception wrong) when (wrong is YamlException or InvalidOperationException)
        {
            throw new FormatException(wrong is YamlException { Start.Line: var line } ? $"line {line} is not valid YAML" : "it is not valid YAML", wrong);
        }
    }

    private JsonNode? Read(int depth)
    {
        var next = parser.Consume<ParsingEvent>();
        switch (next)
        {
            case Scalar scalar:
                _anchors[scalar.Anchor] = scalar.Value;
                return scalar.Value.Length == 0 ? null : scalar.Value;
            case AnchorAlias alias when _anchors.TryGetValue(alias.Value, out var value):
                return value;
            case SequenceStart when depth < Deepest:
                JsonArray items = [];
                while (!parser.TryConsume<SequenceEnd>(out _))
                {
                    items.Add(Read(depth + 1));
                }

                return items;
            case MappingStart when depth < Deepest:
                JsonObject members = [];
                while (!parser.TryConsume<MappingEnd>(out _))
                {
                    members[parser.Consume<Scalar>().Value] = Read(depth + 1);
                }

                return members;
            default:
                throw new FormatException($"line {next.Start.Line} is nested too deeply, or has an alias of a list or a mapping");
        }
    }
}
