namespace Strongroom.WebConsole.Keys;

/// <summary>The forms of the key stores' page. Each calls one operation of the KMS.</summary>
internal static class KeyStoreChanges
{
    public static async Task<Reply> RunAsync(Visit visit)
    {
        var operation = visit["do"];
        var (verb, message) = operation switch
        {
            "create-cluster" or "create-external" => ("Create", "The key store was created. Connect it to use it."),
            "update" => ("Update", "The key store was changed."),
            "connect" => ("Connect", ""),
            "disconnect" => ("Disconnect", "The key store is disconnected."),
            "delete" => ("Delete", "The key store was deleted."),
            _ => throw new RefusedException($"The console can't do '{operation}'."),
        };
        var credential = new JsonObject { ["AccessKeyId"] = visit["key"], ["RawSecretAccessKey"] = visit["secret"] };
        var input = new JsonObject
        {
            ["CustomKeyStoreId"] = visit.Id.OrNull(),
            ["CustomKeyStoreName"] = visit["name"].OrNull(),
            ["CloudHsmClusterId"] = visit["cluster"].OrNull(),
            ["TrustAnchorCertificate"] = visit["anchor"].OrNull(),
            ["KeyStorePassword"] = visit.Exact("password").OrNull(),
            ["CustomKeyStoreType"] = operation == "create-external" ? "EXTERNAL_KEY_STORE" : null,
            ["XksProxyConnectivity"] = operation == "create-external" ? "PUBLIC_ENDPOINT" : null,
            ["XksProxyUriEndpoint"] = visit["endpoint"].OrNull(),
            ["XksProxyUriPath"] = visit["path"].OrNull(),
            ["XksProxyAuthenticationCredential"] = visit.IsSet("key") ? credential : null,
        };
        await visit.KmsAsync(verb + "CustomKeyStore", input);
        return new Done("stores", message);
    }
}
