using Strongroom.Deployment.Procedures.Reporting;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Strongroom.Migration.LocalKms;

/// <summary>Reads a YAML file of one document, with its aliases and merge keys. Every scalar becomes a text or null.</summary>
internal sealed class YamlTree(IParser parser)
{
    private const int MaxDepth = 16;
    private const string MergeKey = "<<";

    // Aliases can make a huge tree from a small file. So the size of the tree is limited: its characters, and a fixed amount for each node.
    private const int MaxSize = 32 << 20;
    private const int SizeOfNode = 128;

    private readonly Dictionary<AnchorName, JsonNode?> _anchors = [];
    private int _size;

    /// <returns>Null for an empty file.</returns>
    /// <exception cref="FormatException">The text is not such a document. The message has the line, but no value of the file.</exception>
    public static JsonNode? Parse(string text)
    {
        var scanner = new Scanner(new StringReader(text));
        try
        {
            var parser = new Parser(new PeekingScanner(scanner));
            parser.Consume<StreamStart>();
            return new YamlTree(parser).ReadSingleDocument();
        }
        catch (Exception wrong) when (wrong is YamlException or InvalidOperationException)
        {
            // For a tab, the exception names the line of the preceding value. Only the scanner knows the tab's line.
            var scannerLine = (int)scanner.CurrentPosition.Line;
            var lineText = text.Split('\n').ElementAtOrDefault(scannerLine - 1) ?? "";
            var hasTab = lineText.TakeWhile(char.IsWhiteSpace).Contains('\t');
            var place = wrong is YamlException yamlError ? $"line {yamlError.Start.Line}" : "it";
            throw new FormatException(hasTab ? $"line {scannerLine} is indented with a tab, but YAML needs spaces" : $"{place} is not valid YAML", wrong);
        }
    }

    // Templates often leave empty documents before or after the content. Those don't count.
    private JsonNode? ReadSingleDocument()
    {
        JsonNode? content = null;
        while (parser.TryConsume<DocumentStart>(out var start))
        {
            var document = Read(0);
            if (content is not null && document is not null)
            {
                throw new FormatException($"line {start.Start.Line} begins a second YAML document. Merge both into one, without ---");
            }

            content ??= document;
            parser.Consume<DocumentEnd>();
        }

        return content;
    }

    private JsonNode? Read(int depth)
    {
        if (parser.TryConsume<AnchorAlias>(out var alias))
        {
            if (!_anchors.TryGetValue(alias.Value, out var original))
            {
                throw new FormatException($"line {alias.Start.Line} has an alias whose anchor is not defined before it");
            }

            AddToSize(original, depth, alias.Start);
            return original?.DeepClone();
        }

        var node = parser.Consume<NodeEvent>();
        AddToSize((node as Scalar)?.Value, depth, node.Start);
        JsonNode? value = node switch
        {
            Scalar { Value: "" } or Scalar { Style: ScalarStyle.Plain, Value: "~" or "null" or "Null" or "NULL" } => null,
            Scalar scalar => JsonValue.Create(scalar.Value),
            SequenceStart => ReadItems(depth + 1),
            _ => ReadMembers(depth + 1),
        };
        _anchors[node.Anchor] = value;
        return value;
    }

    private JsonArray ReadItems(int depth)
    {
        JsonArray items = [];
        while (!parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(Read(depth));
        }

        return items;
    }

    private JsonObject ReadMembers(int depth)
    {
        JsonObject members = [];
        List<JsonObject> merged = [];
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            var name = parser.Consume<Scalar>();
            var value = Read(depth);
            if (!members.TryAdd(name.Value, value))
            {
                throw new FormatException($"line {name.Start.Line} repeats the name \"{Printable.Text(name.Value)}\" in its mapping; keep only one");
            }

            if (name.Value == MergeKey)
            {
                JsonNode?[] sources = value is JsonArray list ? [.. list] : [value];
                merged.AddRange(sources.Select(source => source as JsonObject ?? throw new FormatException($"line {name.Start.Line} must merge mappings")));
            }
        }

        // Merged members come last, so that the mapping's own members take precedence.
        members.Remove(MergeKey);
        foreach (var (name, value) in merged.SelectMany(mapping => mapping))
        {
            members.TryAdd(name, value?.DeepClone());
        }

        return members;
    }

    // Counts a node and its children against the limits for size and depth.
    private void AddToSize(JsonNode? node, int depth, Mark place)
    {
        _size += SizeOfNode + (node is JsonValue text ? text.GetValue<string>().Length : 0);
        if (depth > MaxDepth || _size > MaxSize)
        {
            throw new FormatException($"line {place.Line} {(depth > MaxDepth ? "is nested too deeply" : "makes the document too large")}");
        }

        foreach (var (name, child) in node as JsonObject ?? [])
        {
            _size += name.Length;
            AddToSize(child, depth + 1, place);
        }

        foreach (var child in node as JsonArray ?? [])
        {
            AddToSize(child, depth + 1, place);
        }
    }
}
