using System.Text.Json;

namespace Strongroom.WebConsole.Keys;

/// <summary>The statement of a key policy that lets users and roles use the key. AWS's console writes the same.</summary>
internal static class KeyUsers
{
    public const string Sid = "Allow use of the key";

    private static readonly Dictionary<string, string[]> Uses = new()
    {
        [KmsKeyKind.Encryption] = ["kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*"],
        ["SIGN_VERIFY"] = ["kms:Sign", "kms:Verify"],
        ["GENERATE_VERIFY_MAC"] = ["kms:GenerateMac", "kms:VerifyMac"],
        ["KEY_AGREEMENT"] = ["kms:DeriveSharedSecret"],
        ["ENCAPSULATE_DECAPSULATE"] = ["kms:Encapsulate", "kms:Decapsulate"],
    };

    public static bool IsUsage(string usage) => Uses.ContainsKey(usage);

    public static string[] ActionsFor(string spec, string usage) =>
        KmsKeyKind.HasPublicKey(spec) ? [.. Uses[usage], "kms:DescribeKey", "kms:GetPublicKey"] : [.. Uses[usage], "kms:DescribeKey"];

    public static JsonObject Statement(string sid, IEnumerable<string> principals, string[] actions) =>
        new()
        {
            ["Sid"] = sid,
            ["Effect"] = "Allow",
            ["Principal"] = new JsonObject { ["AWS"] = principals.ToJson() },
            ["Action"] = actions.ToJson(),
            ["Resource"] = "*",
        };

    public static Html Fields(PeopleChoice people) =>
        Join(
            people.MultipleChoiceField("Key users", "user", "They use the key for its purpose."),
            Field.Area("More key users", "more", rows: 2, hint: "One ARN or account number in each line.")
        );

    /// <summary>Returns the principals that were typed into the <see cref="Fields"/>.</summary>
    public static string[] ReadTyped(Visit visit) => visit["more"].Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static string[] ReadChosenAndTyped(Visit visit) => [.. visit.All("user").Union(ReadTyped(visit))];

    /// <summary>Asks for confirmation if the person has typed principals of other accounts. Otherwise null.</summary>
    public static Fragment? AskAboutOutsiders(Visit visit, string state)
    {
        var account = visit.Session.Person.Account;
        static string? AccountOf(string arn) => arn.Split(':').ElementAtOrDefault(4);
        var outsiders = ReadTyped(visit).Where(name => name != account && AccountOf(name) != account).ToArray();
        var preview = new Preview(visit, effect: "");
        if (!preview.IsDue(needsConfirmation: outsiders is not []))
        {
            return null;
        }

        var isPublic = outsiders.Contains("*");
        var who = isPublic ? "every account" : string.Join(", ", outsiders);
        var effect = outsiders is [] ? "" : $" This key's policy gives access to {who}.";
        return preview.Show(Notice(isPublic ? "bad" : "warn", state + effect));
    }

    /// <summary>Adds key users to a policy. They join the form's own statement, or else get a new one.</summary>
    /// <remarks>An edited statement is left alone, because it may give other permissions.</remarks>
    public static string Add(string policy, string[] users, string[] actions)
    {
        if (users is [])
        {
            throw new RefusedException("Choose a user or role, or type an ARN.");
        }

        try
        {
            var root = JsonNode.Parse(policy)!;
            var statements = ItemsOf(root["Statement"]).Select(statement => statement.DeepClone()).ToList();
            var unedited = statements.Find(statement => IsUnedited(statement, actions));
            if (unedited?["Principal"] is { } principal)
            {
                var existingUsers = ItemsOf(principal["AWS"]).Select(name => name.ToString());
                principal["AWS"] = existingUsers.Union(users).ToJson();
            }
            else
            {
                statements.Add(Statement(Sid, users, actions));
            }

            root["Statement"] = new JsonArray([.. statements]);
            return root.Indented();
        }
        catch (Exception unreadable) when (unreadable is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new RefusedException($"The form can't change this policy: {unreadable.Message} Add the users in the editor.");
        }
    }

    // Whether a statement is exactly the one that this class writes, apart from its list of principals.
    private static bool IsUnedited(JsonNode statement, string[] actions)
    {
        if (statement["Principal"] is not JsonObject principal || principal["AWS"] is not { } names)
        {
            return false;
        }

        var unedited = Statement(Sid, [], actions);
        unedited["Principal"]!["AWS"] = names.DeepClone();
        return JsonNode.DeepEquals(statement, unedited);
    }

    // A policy can have one value in place of a list.
    private static JsonNode[] ItemsOf(JsonNode? node) => node is JsonArray list ? [.. list.OfType<JsonNode>()] : [node!];
}
