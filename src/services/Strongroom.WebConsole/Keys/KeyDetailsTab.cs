using System.Security.Cryptography;

namespace Strongroom.WebConsole.Keys;

/// <summary>A key's configuration, aliases, tags and rotation.</summary>
internal static class KeyDetailsTab
{
    public static async Task<Html> ShowAsync(Visit visit, ShownKey key, string[] aliases, Html? lastUse)
    {
        var details = key.Details;
        var facts = Facts(
            ("Key id", Id(details.Text("KeyId"))),
            ("Description", details.Text("Description")),
            ("Purpose and type", KmsKeyKind.NameOf(details.Text("KeySpec"), details.Text("KeyUsage"))),
            ("Created", Time(details.Moment("CreationDate"))),
            ("Last used", lastUse),
            ("Origin", details.Text("Origin")),
            ("Key store", Id(details.Text("CustomKeyStoreId"))),
            ("Key material expires", Time(details.Moment("ValidTo"))),
            ("Multi-Region", Words(details["MultiRegionConfiguration"].Text("MultiRegionKeyType"))),
            ("Same key in", Join(key.Relatives.Select(one => H($"<div>{Link(AddressOf(one), one.Text("Region"))}</div>")))),
            ("ARN", Id(details.Text("Arn")))
        );
        var describe = Form.Dialog(
            "Change description",
            "Change the description",
            key.Change("UpdateKeyDescription"),
            Field.Optional("Description", "description", details.Text("Description"))
        );
        var names = Card(
            "Aliases",
            Table(
                ["Alias", "Action"],
                aliases.Select(alias =>
                    new[]
                    {
                        Id(alias),
                        Form.Danger(
                            "Delete alias",
                            $"Delete {alias}?",
                            key.Change("DeleteAlias", alias),
                            Hint("Programs that use this alias will no longer find the key.")
                        ),
                    }
                ),
                "No aliases are visible to you."
            ),
            Form.Dialog("Add alias", "Add an alias", key.Change("CreateAlias"), Field.Text("Alias", "alias"))
        );
        var tags = await CardAsync(
            "Tags",
            async () =>
                !await key.MayAsync(visit, "ListResourceTags")
                    ? Hint("To see the tags, you need kms:ListResourceTags for this key.")
                    : Table(
                        ["Name", "Value", "Action"],
                        (await key.ListAsync(visit, "ListResourceTags", "Tags")).Select(tag =>
                            new Html[] { tag.Text("TagKey"), tag.Text("TagValue"), Form.Button("Remove tag", key.Change("UntagResource", tag.Text("TagKey"))) }
                        ),
                        "The key has no tags."
                    ),
            Form.Dialog("Add tags", "Add or change tags", key.Change("TagResource"), Field.Area("Tags", "tags", hint: "One name=value in each line."))
        );
        var rotates = details.Text("KeySpec") == KmsKeyKind.Symmetric && details.Text("Origin") is "AWS_KMS" or "EXTERNAL";
        return Join(
            Card(
                "Configuration",
                facts,
                When(KmsKeyKind.HasPublicKey(details.Text("KeySpec")), Form.Download("Download public key", To("key/public", key.Name))),
                describe
            ),
            Columns(names, tags),
            rotates && await key.MayAsync(visit, "GetKeyRotationStatus") ? await CardAsync("Rotation", () => RotationAsync(visit, key)) : null
        );
    }

    public static async Task<Reply> DownloadPublicKeyAsync(Visit visit)
    {
        var answer = await visit.KmsAsync("GetPublicKey", new() { ["KeyId"] = visit.Id });
        var pem = PemEncoding.WriteUtf8("PUBLIC KEY"u8, Convert.FromBase64String(answer.Text("PublicKey")));
        return new Download($"{answer.Text("KeyId").ShortName()}.pem", "application/x-pem-file", [.. pem, (byte)'\n']);
    }

    private static string AddressOf(JsonNode relative) => To("key", ("id", relative.Text("Arn")), ("region", relative.Text("Region")));

    private static async Task<Html> RotationAsync(Visit visit, ShownKey key)
    {
        var status = await key.AskAsync(visit, "GetKeyRotationStatus");
        var isOn = status.Flag("KeyRotationEnabled");
        var days = (long)status.Number("RotationPeriodInDays");
        var rotations = (await visit.TryAsync("kms", "ListKeyRotations", new() { ["KeyId"] = key.Name, ["Limit"] = 1000 })).Items("Rotations");
        return Join(
            Facts(
                ("Automatic rotation", isOn ? H($"Every {days} days") : "Off"),
                ("Next rotation", Time(status.Moment("NextRotationDate"))),
                ("Last rotation", rotations is [.., var last] ? Below(Time(last.Moment("RotationDate")), $"{rotations.Length} in total") : null)
            ),
            Actions(
                Form.Dialog(
                    "Rotate now",
                    "Rotate the key now?",
                    key.Change("RotateKeyOnDemand"),
                    Hint("The key gets new material. It still decrypts everything that it has encrypted.")
                ),
                Form.Dialog(
                    "Set automatic rotation",
                    "Rotate automatically",
                    key.Change("EnableKeyRotation"),
                    Field.Number("Days between rotations", "days", isOn ? days : 365, 90, 2560)
                ),
                When(isOn, Form.Button("Turn automatic rotation off", key.Change("DisableKeyRotation")))
            )
        );
    }
}
