using Strongroom.Deployment.Clusters.Certificates;

namespace Strongroom.WebConsole.Keys;

/// <summary>KMIP's clients and objects. Only commands create certificates, so that no private key passes through a browser.</summary>
internal static class KmipPage
{
    private const string Section = "KMIP";
    private const int PageSize = 50;

    public static async Task<Reply> ShowClientsAsync(Visit visit)
    {
        var page = await visit.KmsAsync("ListKmipClients", new() { ["Limit"] = PageSize, ["Marker"] = visit["after"].OrNull() });
        var table = Table(
            ["Client", "User", "Scope", "Certificate", "Expires", "Action"],
            from client in page.Items("Clients")
            from certificate in client.Items("Certificates")
            select ClientRow(client, certificate, visit.Site.Time.GetUtcNow()),
            "There are no KMIP clients yet. To add one, run: strongroom kmip client create --user USER"
        );
        var hint = Hint("Databases and storage systems store their keys here through KMIP. Unlike KMS keys, these keys leave the HSMs: clients fetch them.");
        return Show("Clients", Join(hint, table, PageLinks(visit, page)), "strongroom kmip client list", "strongroom kmip client renew NAME");
    }

    public static async Task<Reply> ShowObjectsAsync(Visit visit)
    {
        var input = new JsonObject
        {
            ["Scope"] = visit["scope"].OrNull(),
            ["OnlyDestroyed"] = visit["show"] == "destroyed",
            ["Limit"] = PageSize,
            ["Marker"] = visit["after"].OrNull(),
        };
        var page = await visit.KmsAsync("ListKmipObjects", input);
        var filter = Form.Filter(
            "kmip/objects",
            Field.Optional("Scope", "scope", visit["scope"]),
            Field.Choice("Show", "show", [("", "All objects"), ("destroyed", "Only destroyed objects")], visit["show"])
        );
        var table = Table(["Object", "Scope", "Type", "State", "Created", "Action"], page.Items("Objects").Select(ObjectRow), "No objects match.");
        return Show("Objects", Join(filter, table, PageLinks(visit, page)), "strongroom kmip object list", "strongroom kmip object restore ID");
    }

    public static async Task<Reply> RevokeAsync(Visit visit)
    {
        visit.RequireConfirmation(visit.Id);
        await visit.KmsAsync("RevokeKmipClient", new() { ["ClientName"] = visit.Id, ["Fingerprint"] = visit["item"] });
        return new Done("kmip", "The certificate was revoked.");
    }

    public static async Task<Reply> RestoreAsync(Visit visit)
    {
        var input = new JsonObject
        {
            ["ObjectId"] = visit.Id,
            ["Scope"] = visit["item"].OrNull(),
            ["Activate"] = visit.IsSet("activate"),
            ["KeepNames"] = true,
        };
        var restored = await visit.KmsAsync("RestoreKmipObject", input);
        var locked = restored.Flag("ForbidsGet") ? " Clients can't fetch it, because it is sensitive or not extractable." : "";
        if (restored.Flag("WasCompromised") && visit.IsSet("activate"))
        {
            const string Warning = "The object was compromised, and is active again. Let its clients rotate their key.";
            return new Done(AddressOfScope(restored), Warning + locked, "warn");
        }

        return new Done(AddressOfScope(restored), "The object was restored." + locked);
    }

    private static Page Show(string tab, Html body, params string[] commands) =>
        new(Section, Section, Join(Tabs(tab, ("Clients", "kmip"), ("Objects", "kmip/objects")), Card(tab, body))) { Commands = commands };

    private static string AddressOfScope(JsonNode member) => To("kmip/objects", ("scope", member.Text("Scope")));

    private static Html? PageLinks(Visit visit, JsonNode page)
    {
        var firstPage = visit.IsSet("after") ? After(marker: null) : null;
        var nextPage = page["NextMarker"] is null ? null : After(page.Text("NextMarker"));
        return Pager(firstPage, nextPage);

        string After(string? marker) => To(visit.Path, ("scope", visit["scope"]), ("show", visit["show"]), ("after", marker));
    }

    private static Html?[] ClientRow(JsonNode client, JsonNode certificate, DateTimeOffset now)
    {
        var name = client.Text("ClientName");
        var fingerprint = certificate.Text("Fingerprint");
        var end = certificate.Moment("NotAfter");
        var effect =
            client.Items("Certificates").Length == 1
                ? "This is the client's only certificate, so the client is deleted and can't fetch its keys. Its objects are kept."
                : "The client's other certificates continue to work.";
        var revoke = To("kmip/revoke", ("id", name), ("item", fingerprint));
        var expiresSoon = end - now < DatedCertificate.WarningPeriod;
        var expiryBadge = end < now ? Badge("Expired", "bad") : When(expiresSoon, Badge("Expires soon", "warn"));
        return
        [
            name,
            Below(client.Text("UserName"), client.Flag("UserExists") ? "" : "Deleted, so the client is refused"),
            Link(AddressOfScope(client), client.Text("Scope")),
            ShortId(fingerprint),
            Join(Time(end), " ", expiryBadge),
            Form.Danger("Revoke", $"Revoke this certificate of {name}?", revoke, Hint(effect), Field.Confirmation(name)),
        ];
    }

    private static Html?[] ObjectRow(JsonNode item)
    {
        var id = item.Text("ObjectId");
        var deletion = item.Moment("DeletionDate");
        var restore = Form.Dialog(
            "Restore",
            "Restore this object?",
            To("kmip/restore", ("id", id), ("item", item.Text("Scope"))),
            Hint($"Clients of the scope {item.Text("Scope")} can then fetch it again."),
            Field.Check("Also activate it, even if it was revoked", "activate")
        );
        return
        [
            Below(ShortId(id), string.Join(", ", item.Texts("Names"))),
            item.Text("Scope"),
            Below(Words(item.Text("ObjectType")), item.Text("Algorithm")),
            Join(Badge(item.Text("State")), When(deletion is not null, $"""<div class="muted">Restorable until {Time(deletion)}</div>""")),
            Time(item.Moment("CreationDate")),
            Actions(Link(To("activity", ("key", id)), "Events"), When(deletion is not null, restore)),
        ];
    }
}
