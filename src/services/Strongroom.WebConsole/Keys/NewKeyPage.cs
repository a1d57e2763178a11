namespace Strongroom.WebConsole.Keys;

/// <summary>Creates a KMS key. The policy has the statements that AWS's console writes.</summary>
internal static class NewKeyPage
{
    private static readonly string[] Administration =
    [
        "kms:Create*",
        "kms:Describe*",
        "kms:Enable*",
        "kms:List*",
        "kms:Put*",
        "kms:Update*",
        "kms:Revoke*",
        "kms:Disable*",
        "kms:Get*",
        "kms:Delete*",
        "kms:TagResource",
        "kms:UntagResource",
        "kms:ScheduleKeyDeletion",
        "kms:CancelKeyDeletion",
        "kms:RotateKeyOnDemand",
    ];

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var people = await PeopleChoice.ReadAsync(visit);
        (string, string)[] stores =
        [
            .. from store in (await visit.TryAsync("kms", "DescribeCustomKeyStores", [])).Items("CustomKeyStores")
            where store.Text("ConnectionState") == "CONNECTED"
            select (store.Text("CustomKeyStoreId"), store.Text("CustomKeyStoreName")),
        ];
        var key = Join(
            Field.Optional("Alias", "alias", hint: "The name by which programs find the key, such as payments."),
            Field.Optional("Description", "description"),
            Field.Choice("Purpose and type", "kind", KmsKeyKind.Choices, hint: "This can't be changed later."),
            When(
                stores.Length > 0,
                Field.Choice("Key store", "store", [("", "The KMS's own HSMs"), .. stores], hint: "Custom key stores have only symmetric keys.")
            ),
            When(stores.Length > 0, Field.Optional("External key id", "external", hint: "Only for an external key store.")),
            Field.Area("Tags", "tags", rows: 2, hint: "One name=value in each line."),
            Field.Check("Multi-Region key", "multi-region")
        );
        var access = Join(
            Field.Check("Let the account's IAM policies give access to this key", "account", isChecked: true),
            Hint("If you turn this off, only the people below have access, and you are a key administrator."),
            people.MultipleChoiceField("Key administrators", "administrator", "They manage the key. They can also change its policy."),
            KeyUsers.Fields(people)
        );
        var buttons = Join(Form.Submit("Create key"), Form.Submit("Show the policy", style: "", "keys/new/policy"));
        return new Page(KeyListPage.Section, "Create a key", Form.Of("keys/new", buttons, Columns(Card("Key", key), Card("Access", access))))
        {
            Parent = (KeyListPage.Section, "keys"),
            Commands = ["aws kms create-key --policy file://policy.json", "aws kms create-alias --alias-name alias/NAME --target-key-id KEY"],
        };
    }

    public static Task<Reply> ShowPolicyAsync(Visit visit) =>
        Task.FromResult<Reply>(new Fragment(Card("Key policy", Code(PolicyOf(visit)))) { IsPreview = true });

    public static async Task<Reply> CreateAsync(Visit visit)
    {
        var (spec, usage) = KindOf(visit);
        var alias = new JsonObject { ["AliasName"] = KeyChanges.ReadAliasField(visit) };

        // Check the alias first, so that no key is created for an alias that is certain to be refused.
        var mayCreateWithAlias = visit.IsSet("alias") && await visit.MayAsync("kms:CreateKey");
        if (mayCreateWithAlias && await visit.Calls.ForecastAsync("kms:CreateAlias", alias, visit.Region, visit.Cancel) is { } aliasRefusal)
        {
            throw new RefusedException($"No key was created. {aliasRefusal.Message}");
        }

        // The KMS can't preview access to a key that does not exist yet. A new key protects no data, so the person
        // must confirm only access for other accounts.
        if (KeyUsers.AskAboutOutsiders(visit, "No key is created yet.") is { } question)
        {
            return question;
        }

        var input = new JsonObject
        {
            ["Description"] = visit["description"].OrNull(),
            ["KeySpec"] = spec,
            ["KeyUsage"] = usage,
            ["Policy"] = PolicyOf(visit),
            ["MultiRegion"] = visit.IsSet("multi-region"),
            ["Tags"] = visit.IsSet("tags") ? KeyChanges.ReadTagsField(visit) : null,
            ["CustomKeyStoreId"] = visit["store"].OrNull(),
            ["XksKeyId"] = visit["external"].OrNull(),
            ["Origin"] = OriginOf(visit),
        };
        var id = (await visit.KmsAsync("CreateKey", input))["KeyMetadata"].Text("KeyId");
        try
        {
            if (visit.IsSet("alias"))
            {
                await visit.KmsAsync("CreateAlias", new() { ["AliasName"] = KeyChanges.ReadAliasField(visit), ["TargetKeyId"] = id });
            }

            const string Reminder = " An alias or a tag can give more people access. Its tab Policy lists them.";
            var isLabelled = visit.IsSet("alias") || visit.IsSet("tags");
            return new Done(To("key", id), "The key was created." + (isLabelled ? Reminder : ""));
        }
        catch (RefusedException refusal)
        {
            return new Done(To("key", id), $"The key was created, but without an alias: {refusal.Message}", "warn");
        }
    }

    private static (string Spec, string Usage) KindOf(Visit visit) =>
        visit["kind"].Split(' ') is [var spec, var usage] && KeyUsers.IsUsage(usage) ? (spec, usage) : throw new RefusedException("Choose a purpose and type.");

    private static string? OriginOf(Visit visit)
    {
        if (visit.IsSet("external"))
        {
            return "EXTERNAL_KEY_STORE";
        }

        return visit.IsSet("store") ? "AWS_CLOUDHSM" : null;
    }

    private static string PolicyOf(Visit visit)
    {
        var person = visit.Session.Person;
        var (spec, usage) = KindOf(visit);
        string[] root = visit.IsSet("account") ? [$"arn:{person.Arn.Split(':')[1]}:iam::{person.Account}:root"] : [];
        string[] author = visit.IsSet("account") ? [] : [person.Arn];
        (string Sid, string[] Principals, string[] Actions)[] statements =
        [
            ("Enable IAM User Permissions", root, ["kms:*"]),
            ("Allow access for Key Administrators", [.. visit.All("administrator").Union(author)], Administration),
            (KeyUsers.Sid, KeyUsers.ReadChosenAndTyped(visit), KeyUsers.ActionsFor(spec, usage)),
        ];
        var nonEmpty = statements.Where(row => row.Principals.Length > 0).Select(row => KeyUsers.Statement(row.Sid, row.Principals, row.Actions));
        return new JsonObject { ["Version"] = "2012-10-17", ["Statement"] = new JsonArray([.. nonEmpty]) }.Indented();
    }
}
