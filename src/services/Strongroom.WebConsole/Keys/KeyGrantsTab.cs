namespace Strongroom.WebConsole.Keys;

/// <summary>A key's grants. A key can have 50,000, so the tab shows one page.</summary>
internal static class KeyGrantsTab
{
    public static async Task<Html> ShowAsync(Visit visit, ShownKey key) =>
        await CardAsync(
            "Grants",
            async () =>
            {
                var page = await visit.KmsAsync("ListGrants", new() { ["KeyId"] = key.Name, ["Marker"] = visit["after"].OrNull() });
                return Join(
                    Table(
                        ["Grantee", "Operations", "Constraints", "Created", "Action"],
                        page.Items("Grants").Select(grant => Row(key, grant)),
                        "The key has no grants."
                    ),
                    Pager(visit.IsSet("after") ? Address(key, null) : null, page["NextMarker"] is null ? null : Address(key, page.Text("NextMarker")))
                );
            },
            Form.Dialog(
                "Create grant",
                "Create a grant",
                key.Change("CreateGrant"),
                GranteeFields(await NewKeyPage.PrincipalsAsync(visit)),
                Field.Checks("Operations", "operation", OperationsOf(key).Select(name => (name, name))),
                Field.Optional("Name", "name"),
                When(
                    key.Details.Text("KeySpec") == KmsKeyKind.Symmetric,
                    Field.Area("Required encryption context", "context", rows: 2, hint: "One name=value in each line.")
                )
            )
        );

    private static Html GranteeFields((string Arn, string Name)[] principals) =>
        principals.Length == 0
            ? Field.Text("Grantee", "grantee", hint: "The ARN of a user or role.")
            : Join(
                Field.Choice("Grantee", "principal", [("", "Choose a user or role"), .. principals]),
                Field.Optional("Or the ARN of another grantee", "grantee")
            );

    private static string Address(ShownKey key, string? after) => To("key", ("id", key.Name), ("tab", "grants"), ("after", after));

    private static string[] OperationsOf(ShownKey key) =>
        [
            .. key.Details.Text("KeyUsage") switch
            {
                KmsKeyKind.Encryption when key.Details.Text("KeySpec") == KmsKeyKind.Symmetric =>
                [
                    "Encrypt",
                    "Decrypt",
                    "ReEncryptFrom",
                    "ReEncryptTo",
                    "GenerateDataKey",
                    "GenerateDataKeyWithoutPlaintext",
                ],
                KmsKeyKind.Encryption => ["Encrypt", "Decrypt", "ReEncryptFrom", "ReEncryptTo", "GetPublicKey"],
                "SIGN_VERIFY" => ["Sign", "Verify", "GetPublicKey"],
                "GENERATE_VERIFY_MAC" => ["GenerateMac", "VerifyMac"],
                "KEY_AGREEMENT" => ["DeriveSharedSecret", "GetPublicKey"],
                _ => (string[])["GetPublicKey"],
            },
            "DescribeKey",
            "CreateGrant",
            "RetireGrant",
        ];

    private static Html?[] Row(ShownKey key, JsonNode grant) =>
        [
            Below(Id(grant.Text("GranteePrincipal")), grant.Text("Name")),
            string.Join(", ", grant.Texts("Operations")),
            grant["Constraints"] is { } constraints ? H($"<code>{constraints.Indented()}</code>") : null,
            Time(grant.Moment("CreationDate")),
            Form.Danger(
                "Revoke",
                $"Revoke the grant for {grant.Text("GranteePrincipal").ShortName()}?",
                key.Change("RevokeGrant", grant.Text("GrantId")),
                Facts(("Grant id", Id(grant.Text("GrantId"))))
            ),
        ];
}
