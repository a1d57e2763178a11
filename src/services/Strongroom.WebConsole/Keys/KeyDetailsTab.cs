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
            ("Same key in", Join(key.Relatives.Select(replica => H($"<div>{Link(AddressOf(replica), replica.Text("Region"))}</div>")))),
            ("ARN", Id(details.Text("Arn")))
        );
        var description = Field.Optional("Description", "description", details.Text("Description"));
        var editDescription = Form.Dialog("Change description", "Change the description", key.FormAddress("UpdateKeyDescription"), description);
        var aliasCard = Card(
            "Aliases",
            Table(["Alias", "Action"], aliases.Select(alias => AliasRow(key, alias)), "No aliases are visible to you."),
            Form.Dialog("Add alias", "Add an alias", key.FormAddress("CreateAlias"), Field.Text("Alias", "alias"))
        );
        var newTags = Field.Area("Tags", "tags", hint: "One name=value in each line.");
        var addTags = Form.Dialog("Add tags", "Add or change tags", key.FormAddress("TagResource"), newTags);
        var tags = await CardAsync("Tags", () => ShowTagsAsync(visit, key), addTags);
        var download = Form.Download("Download public key", To("key/public", key.Name));
        var isSymmetric = details.Text("KeySpec") == KmsKeyKind.Symmetric;
        var canRotate = isSymmetric && (details.Text("Origin") is "AWS_KMS" or "EXTERNAL");
        var showsRotation = canRotate && await key.MayAsync(visit, "GetKeyRotationStatus");
        return Join(
            Card("Configuration", facts, When(KmsKeyKind.HasPublicKey(details.Text("KeySpec")), download), editDescription),
            Columns(aliasCard, tags),
            showsRotation ? await CardAsync("Rotation", () => ShowRotationAsync(visit, key)) : null
        );
    }

    public static async Task<Reply> DownloadPublicKeyAsync(Visit visit)
    {
        var answer = await visit.KmsAsync("GetPublicKey", new() { ["KeyId"] = visit.Id });
        var pem = PemEncoding.WriteUtf8("PUBLIC KEY"u8, Convert.FromBase64String(answer.Text("PublicKey")));
        return new Download($"{answer.Text("KeyId").ShortName()}.pem", "application/x-pem-file", [.. pem, (byte)'\n']);
    }

    private static string AddressOf(JsonNode relative) => To("key", ("id", relative.Text("Arn")), ("region", relative.Text("Region")));

    private static Html?[] AliasRow(ShownKey key, string alias)
    {
        var warning = Hint("Programs that use this alias will no longer find the key.");
        return [Id(alias), Form.Danger("Delete alias", $"Delete {alias}?", key.FormAddress("DeleteAlias", alias), warning)];
    }

    private static async Task<Html> ShowTagsAsync(Visit visit, ShownKey key)
    {
        if (!await key.MayAsync(visit, "ListResourceTags"))
        {
            return Hint("To see the tags, you need kms:ListResourceTags for this key.");
        }

        var rows = (await key.ListAsync(visit, "ListResourceTags", "Tags")).Select(tag =>
            new Html[] { tag.Text("TagKey"), tag.Text("TagValue"), Form.Button("Remove tag", key.FormAddress("UntagResource", tag.Text("TagKey"))) }
        );
        return Table(["Name", "Value", "Action"], rows, "The key has no tags.");
    }

    private static async Task<Html> ShowRotationAsync(Visit visit, ShownKey key)
    {
        var status = await visit.KmsAsync("GetKeyRotationStatus", new() { ["KeyId"] = key.Name });
        var isOn = status.Flag("KeyRotationEnabled");
        var days = (long)status.Number("RotationPeriodInDays");
        var rotations = (await visit.TryAsync("kms", "ListKeyRotations", new() { ["KeyId"] = key.Name, ["Limit"] = 1000 })).Items("Rotations");
        var effect = Hint("The key gets new material. It still decrypts everything that it has encrypted.");
        var period = Field.Number("Days between rotations", "days", isOn ? days : 365, 90, 2560);
        return Join(
            Facts(
                ("Automatic rotation", isOn ? H($"Every {days} days") : "Off"),
                ("Next rotation", Time(status.Moment("NextRotationDate"))),
                ("Last rotation", rotations is [.., var last] ? Below(Time(last.Moment("RotationDate")), $"{rotations.Length} in total") : null)
            ),
            Actions(
                Form.Dialog("Rotate now", "Rotate the key now?", key.FormAddress("RotateKeyOnDemand"), effect),
                Form.Dialog("Set automatic rotation", "Rotate automatically", key.FormAddress("EnableKeyRotation"), period),
                When(isOn, Form.Button("Turn automatic rotation off", key.FormAddress("DisableKeyRotation")))
            )
        );
    }
}
