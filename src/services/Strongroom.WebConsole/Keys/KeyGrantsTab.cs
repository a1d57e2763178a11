namespace Strongroom.WebConsole.Keys;

/// <summary>A key's grants. A key can have 50,000, so the tab shows one page.</summary>
internal static class KeyGrantsTab
{
    private const int PageSize = 25;

    public static async Task<Html> ShowAsync(Visit visit, ShownKey key)
    {
        var context = Field.Area("Required encryption context", "context", rows: 2, hint: "One name=value in each line.");
        var fields = Join(
            GranteeFields(await PeopleChoice.ReadAsync(visit)),
            Field.Checks("Operations", "operation", OperationsOf(key)),
            Field.Optional("Name", "name"),
            When(key.Details.Text("KeySpec") == KmsKeyKind.Symmetric, context)
        );
        var create = Form.Dialog("Create grant", "Create a grant", key.FormAddress("CreateGrant"), fields);
        return await CardAsync("Grants", () => ListAsync(visit, key), create);
    }

    private static async Task<Html> ListAsync(Visit visit, ShownKey key)
    {
        var page = ListPage.Of(visit, PageSize);
        var text = visit["text"];
        var found = await key.SearchAsync(visit, "ListGrantDetails", page);
        var count = (int)found.Number("Count");
        if (count == 0 && text.Length == 0)
        {
            return $"""<p class="empty">The key has no grants.</p>""";
        }

        var rows = found.Items("Grants").Select(grant => Row(visit, key, grant));
        return Join(
            key.Filter("grants", Field.Optional("Grantee, name, operation, id, or a context such as tenant=7", "text", text)),
            Table(["Grantee", "Operations", "Encryption context", "Created", "Action"], rows, count > 0 ? "This page has no grants." : "No grant matches."),
            page.Links(count, "grant", number => key.AddressOf("grants", text, number))
        );
    }

    private static Html GranteeFields(PeopleChoice people) =>
        people.IsEmpty
            ? Field.Text("Grantee", "grantee", hint: "The ARN of a user or role.")
            : Join(people.SingleChoiceField("Grantee", "principal"), Field.Optional("Or the ARN of another grantee", "grantee"));

    private static Html ContextOf(JsonNode? constraints)
    {
        var exactContext = constraints?["EncryptionContextEquals"];
        if ((exactContext ?? constraints?["EncryptionContextSubset"]) is not JsonObject entries)
        {
            return Quiet("Any");
        }

        if (entries.Count == 0)
        {
            return Quiet(exactContext is null ? "Any" : "Must be empty");
        }

        var lines = entries.Select(entry => H($"<div><code>{entry.Key}={entry.Value?.ToString()}</code></div>"));
        return Join(Quiet(exactContext is null ? "Must contain" : "Must be exactly"), Join(lines));
    }

    private static string[] OperationsOf(ShownKey key)
    {
        var isSymmetric = key.Details.Text("KeySpec") == KmsKeyKind.Symmetric;
        string[] encryption = ["Encrypt", "Decrypt", "ReEncryptFrom", "ReEncryptTo"];
        string[] uses = key.Details.Text("KeyUsage") switch
        {
            KmsKeyKind.Encryption when isSymmetric => [.. encryption, "GenerateDataKey", "GenerateDataKeyWithoutPlaintext"],
            KmsKeyKind.Encryption => [.. encryption, "GetPublicKey"],
            "SIGN_VERIFY" => ["Sign", "Verify", "GetPublicKey"],
            "GENERATE_VERIFY_MAC" => ["GenerateMac", "VerifyMac"],
            "KEY_AGREEMENT" => ["DeriveSharedSecret", "GetPublicKey"],
            _ => ["GetPublicKey"],
        };
        return [.. uses, "DescribeKey", "CreateGrant", "RetireGrant"];
    }

    private static Html?[] Row(Visit visit, ShownKey key, JsonNode grant) =>
        [
            Below(KeyAccessTable.NameOf(visit, grant.Text("GranteePrincipal")), grant.Text("Name")),
            string.Join(", ", grant.Texts("Operations")),
            ContextOf(grant["Constraints"]),
            Time(grant.Moment("CreationDate")),
            Form.Danger(
                "Revoke",
                $"Revoke the grant for {grant.Text("GranteePrincipal").ShortName()}?",
                key.FormAddress("RevokeGrant", grant.Text("GrantId")),
                Facts(("ARN", Id(grant.Text("GranteePrincipal"))), ("Grant id", Id(grant.Text("GrantId"))))
            ),
        ];
}
