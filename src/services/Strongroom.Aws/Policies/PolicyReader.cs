using System.Text.Json;

namespace Strongroom.Aws.Policies;

/// <summary>Reads policy documents. Refuses everything that it does not know.</summary>
/// <param name="maxLength">Maximum number of characters in a document, without white space.</param>
/// <param name="isOfResource">True for a resource's policy, which has principals. False for a user's.</param>
internal sealed class PolicyReader(int maxLength, bool isOfResource)
{
    private const int MaxJsonDepth = 8;
    private static readonly string[] StatementMembers = ["Sid", "Effect", "Action", "NotAction", "Resource", "NotResource", "Condition"];

    public Statement[] Read(string document)
    {
        // The limit does not count white space. Count exactly only if the whole text is over the limit.
        var length = document.Length > maxLength ? ResourcePolicy.LengthOf(document) : document.Length;
        if (length > maxLength)
        {
            throw new PolicyException($"It has {length} characters without white space; at most {maxLength} are allowed.");
        }

        try
        {
            using var json = JsonDocument.Parse(document, new JsonDocumentOptions { MaxDepth = MaxJsonDepth, AllowDuplicateProperties = false });
            var root = ReadKnownMembers(json.RootElement, "The policy", ["Version", "Id", "Statement"]);
            if (root.TryGetValue("Version", out var version) && ReadText(version, "Version") is not ("2012-10-17" or "2008-10-17"))
            {
                throw new PolicyException("Version must be 2012-10-17.");
            }

            var statements = root.TryGetValue("Statement", out var stated) ? stated : throw new PolicyException("Statement is missing.");
            var allowsVariables = version.ValueKind == JsonValueKind.String && version.ValueEquals("2012-10-17");
            JsonElement[] all = statements.ValueKind == JsonValueKind.Array ? [.. statements.EnumerateArray()] : [statements];
            return [.. all.Select(statement => ReadStatement(statement) with { AllowsVariables = allowsVariables })];
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown for half of a surrogate pair.
            var place = malformed is JsonException { LineNumber: { } lineIndex } ? $"line {lineIndex + 1}: " : "";
            var cause = malformed.Message.Split(" LineNumber:")[0].Replace(" Change the reader options.", "", StringComparison.Ordinal);
            throw new PolicyException($"It is not valid JSON: {place}{cause}", malformed);
        }
    }

    private Statement ReadStatement(JsonElement statement)
    {
        var members = ReadKnownMembers(statement, "A statement", isOfResource ? [.. StatementMembers, "Principal", "NotPrincipal"] : StatementMembers);
        var effectText = members.TryGetValue("Effect", out var effect) ? ReadText(effect, "Effect") : "";
        var (actions, exceptActions) = ReadMemberOrNegation(members, "Action", "NotAction");
        var (resources, exceptResources) = ReadMemberOrNegation(members, "Resource", "NotResource");
        static bool IsWellFormed(string name) => name == "*" || name.Split(':') is [{ Length: > 0 }, { Length: > 0 }];
        if (Array.Find(actions, name => !IsWellFormed(name)) is { } action)
        {
            throw new PolicyException($"The action '{action}' is not * or service:operation.");
        }

        ConditionKeys.RequireKnownVariables(resources);
        var isDenial = effectText switch
        {
            "Deny" => true,
            "Allow" => false,
            _ => throw new PolicyException("Effect must be Allow or Deny."),
        };
        var conditions = members.TryGetValue("Condition", out var given) ? ReadConditions(given) : [];
        return new Statement(isDenial, actions, exceptActions, Array.ConvertAll(resources, Partitions.ToStoredIfGlobal), exceptResources, conditions)
        {
            Principals = isOfResource ? ReadPrincipals(members) : null,
        };
    }

    // Only "*", AWS and Federated can name callers of this server. Other kinds, such as Service, are just recorded.
    private static Principals ReadPrincipals(Dictionary<string, JsonElement> members)
    {
        var isNotPrincipal = members.ContainsKey("NotPrincipal");
        if (isNotPrincipal == members.ContainsKey("Principal"))
        {
            throw new PolicyException("A statement needs either Principal or NotPrincipal.");
        }

        var principal = members[isNotPrincipal ? "NotPrincipal" : "Principal"];
        if (principal.ValueKind != JsonValueKind.Object)
        {
            return ReadText(principal, "Principal") == "*"
                ? new Principals(["*"], isNotPrincipal)
                : throw new PolicyException("""Principal is "*" or {"AWS": …}.""");
        }

        var awsNames = principal.EnumerateObject().Where(kind => kind.Name == "AWS").SelectMany(kind => ReadTexts(kind.Value, kind.Name));
        return new Principals([.. awsNames.Select(Partitions.ToStored)], isNotPrincipal)
        {
            Federated = principal.TryGetProperty("Federated", out var providers) ? ReadProviders(providers) : [],
            OtherKinds = [.. principal.EnumerateObject().Select(kind => kind.Name).Where(kind => kind != "AWS")],
        };
    }

    // Stored policies can have any JSON here, so a malformed value is kept as text. WebTrust refuses new ones.
    private static string[] ReadProviders(JsonElement value)
    {
        try
        {
            return Array.ConvertAll(ReadTexts(value, "Federated"), Partitions.ToStored);
        }
        catch (Exception malformed) when (malformed is PolicyException or InvalidOperationException)
        {
            return [value.GetRawText()];
        }
    }

    private static Condition[] ReadConditions(JsonElement conditions) =>
        [
            .. from comparison in EnumerateMembers(conditions, "Condition")
            from key in EnumerateMembers(comparison.Value, comparison.Name)
            select new Condition(comparison.Name, key.Name, ReadTexts(key.Value, key.Name)),
        ];

    // Reads Action or NotAction, for example. As in AWS, a resource policy may omit both, which matches nothing.
    private (string[] Patterns, bool Except) ReadMemberOrNegation(Dictionary<string, JsonElement> members, string name, string negatedName) =>
        (members.TryGetValue(name, out var patterns), members.TryGetValue(negatedName, out var exceptions)) switch
        {
            (true, false) => (ReadTexts(patterns, name), false),
            (false, true) => (ReadTexts(exceptions, negatedName), true),
            (false, false) when isOfResource => ([], false),
            _ => throw new PolicyException($"A statement needs either {name} or {negatedName}."),
        };

    private Dictionary<string, JsonElement> ReadKnownMembers(JsonElement value, string what, string[] allowed)
    {
        var members = EnumerateMembers(value, what).ToDictionary(member => member.Name, member => member.Value, StringComparer.Ordinal);
        var policyKind = isOfResource ? "resource" : "user";
        if (members.Keys.FirstOrDefault(name => !allowed.Contains(name)) is { } unknown)
        {
            var possible = string.Join(", ", allowed);
            throw new PolicyException($"{what} in the policy of a {policyKind} can't have the member {unknown}. Possible members: {possible}.");
        }

        return members;
    }

    private static JsonElement.ObjectEnumerator EnumerateMembers(JsonElement value, string what) =>
        value.ValueKind == JsonValueKind.Object ? value.EnumerateObject() : throw new PolicyException($"{what} must be a JSON object.");

    private static string[] ReadTexts(JsonElement value, string what)
    {
        if (value.ValueKind != JsonValueKind.Array)
        {
            return [ReadText(value, what)];
        }

        return value.GetArrayLength() > 0
            ? [.. value.EnumerateArray().Select(item => ReadText(item, what))]
            : throw new PolicyException($"{what} is an empty list.");
    }

    private static string ReadText(JsonElement value, string what) =>
        value.ValueKind switch
        {
            JsonValueKind.String => value.GetString()!,
            JsonValueKind.True => "true",
            JsonValueKind.False => "false",
            JsonValueKind.Number => value.GetRawText(),
            _ => throw new PolicyException($"{what} must be a string or a list of strings."),
        };
}
