using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Deployment.Clusters.KeyRules;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>key-rules.json: the rules for keys, by cluster and by account. People write this file; docs/security/evidence.md describes it.</summary>
public sealed partial record KeyRuleFile(IReadOnlyDictionary<string, KeyRule> Clusters, IReadOnlyDictionary<string, KeyRule> Accounts)
{
    /// <summary>The name of the rule for all clusters or accounts that have no rule of their own.</summary>
    public const string Others = "*";

    private const int MaxRotationDays = 36_500;

    public static KeyRuleFile None { get; } = new(new Dictionary<string, KeyRule>(), new Dictionary<string, KeyRule>());

    public static string PathIn(Layout layout) => Path.Combine(layout.Root, "key-rules.json");

    public static KeyRuleFile Read(Layout layout) => File.Exists(PathIn(layout)) ? Read(PathIn(layout)) : None;

    /// <exception cref="RefusalException">The file is not valid. An unknown name is an error, because a misspelled rule would hide violations.</exception>
    public static KeyRuleFile Read(string path)
    {
        try
        {
            var file = RequireObject(SavedJson.ReadNode(path), "the file", ["format", "clusters", "accounts"]);
            if (file.TryGetPropertyValue("format", out var format) && ReadValueOrNull<int>(format) != 1)
            {
                throw new JsonException("this version reads only format 1");
            }

            return new KeyRuleFile(ReadRules(file, "clusters", ClusterName()), ReadRules(file, "accounts", AccountName()));
        }
        catch (Exception error) when (error is JsonException or ArgumentException) // ArgumentException: an object has a name twice
        {
            throw new RefusalException($"Cannot read the key rules in {path}: {error.Message}", inner: error);
        }
    }

    public KeyRule? FindClusterRule(string cluster) => Clusters.GetValueOrDefault(cluster) ?? Clusters.GetValueOrDefault(Others);

    public KeyRule? FindAccountRule(string account) => Accounts.GetValueOrDefault(account) ?? Accounts.GetValueOrDefault(Others);

    private static Dictionary<string, KeyRule> ReadRules(JsonObject file, string section, Regex idPattern)
    {
        var rules = new Dictionary<string, KeyRule>();
        var entries = file.TryGetPropertyValue(section, out var node) ? RequireObject(node, section, knownNames: null) : [];
        foreach (var (id, rule) in entries)
        {
            if (id != Others && !idPattern.IsMatch(id))
            {
                throw new JsonException($"\"{id}\" in {section} is not a valid id or \"*\"");
            }

            rules.Add(id, ReadRule(rule, $"{section}.{id}", isOfCluster: section == "clusters"));
        }

        return rules;
    }

    private static KeyRule ReadRule(JsonNode? node, string place, bool isOfCluster)
    {
        var rule = new KeyRule();
        foreach (var (name, value) in RequireObject(node, place, [KeyRule.RotationName, KeyRule.NonExtractableName, KeyRule.SecondApproverName, "except"]))
        {
            rule = name switch
            {
                KeyRule.RotationName => rule with { RotateWithinDays = ReadDays(value, $"{place}.{name}") },
                KeyRule.NonExtractableName => rule with { NonExtractable = ReadFlag(value, $"{place}.{name}") },
                KeyRule.SecondApproverName when isOfCluster => rule with { SecondApprover = ReadFlag(value, $"{place}.{name}") },
                KeyRule.SecondApproverName => throw new JsonException($"{place}.{name}: KMS keys have no approvers. Set this rule for a cluster"),
                _ => rule with { Except = ReadKeys(value, $"{place}.{name}", isOfCluster) },
            };
        }

        return rule;
    }

    private static string[] ReadKeys(JsonNode? node, string place, bool isOfCluster)
    {
        var pattern = isOfCluster ? KeyReference() : KmsKeyId();
        bool IsKey(JsonNode? item) => item is JsonValue text && text.TryGetValue(out string? id) && pattern.IsMatch(id);
        if (node is not JsonArray items || !items.All(IsKey))
        {
            var expected = isOfCluster ? "key references such as \"0x0000000000000001\"" : "KMS key ids";
            throw new JsonException($"{place} must be a list of {expected}");
        }

        return [.. items.Select(item => item!.GetValue<string>().ToLowerInvariant())];
    }

    private static int ReadDays(JsonNode? node, string place) =>
        ReadValueOrNull<int>(node) is int days and >= 1 and <= MaxRotationDays
            ? days
            : throw new JsonException($"{place} must be a whole number from 1 to {MaxRotationDays}");

    // If knownNames is null, the object may have any names.
    private static JsonObject RequireObject(JsonNode? node, string place, string[]? knownNames)
    {
        var members = node as JsonObject ?? throw new JsonException($"{place} must be a JSON object");
        if (knownNames is not null && members.Select(member => member.Key).Except(knownNames).FirstOrDefault() is { } unknown)
        {
            throw new JsonException($"unknown name \"{unknown}\" in {place}. Known names: {string.Join(", ", knownNames)}");
        }

        return members;
    }

    private static bool ReadFlag(JsonNode? node, string place) => ReadValueOrNull<bool>(node) ?? throw new JsonException($"{place} must be true or false");

    private static T? ReadValueOrNull<T>(JsonNode? node)
        where T : struct => node is JsonValue value && value.TryGetValue(out T read) ? read : null;

    [GeneratedRegex("^cluster-[2-7a-zA-Z]{11,16}\\z")]
    private static partial Regex ClusterName();

    [GeneratedRegex("^[0-9]{12}\\z")]
    private static partial Regex AccountName();

    [GeneratedRegex("^0x[0-9a-fA-F]{16}\\z")]
    private static partial Regex KeyReference();

    [GeneratedRegex("^(mrk-[0-9a-fA-F]{32}|[0-9a-fA-F-]{36})\\z")]
    private static partial Regex KmsKeyId();
}
