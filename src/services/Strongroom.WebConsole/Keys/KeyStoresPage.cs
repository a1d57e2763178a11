using Strongroom.WebConsole.Clusters;

namespace Strongroom.WebConsole.Keys;

/// <summary>The KMS's custom key stores, in clusters and behind external key store proxies.</summary>
internal static class KeyStoresPage
{
    private const string Section = "Key stores";
    private const string NewPassword =
        "Let an admin of the cluster set a new password for kmsuser. Then disconnect the store, enter the password under Change, and connect it.";

    private static readonly Dictionary<string, string> Remedies = new()
    {
        ["INVALID_CREDENTIALS"] = "The user kmsuser has another password, or a second factor. " + NewPassword,
        ["USER_LOCKED_OUT"] = "The user kmsuser is locked. " + NewPassword,
        ["USER_NOT_FOUND"] =
            "The cluster has no user kmsuser. Let an admin create this crypto user. Then disconnect the store, enter the password under Change, and connect it.",
        ["INSUFFICIENT_CLOUDHSM_HSMS"] = "No HSM of the cluster serves. Start or unseal one. Then disconnect the store and connect it again.",
        ["NETWORK_ERRORS"] = "The HSMs do not answer the KMS. Check whether the cluster requires client certificates (mTLS).",
        ["CLUSTER_NOT_FOUND"] = "The cluster was deleted. Restore it from a backup. Then disconnect the store and connect it again.",
        ["XKS_PROXY_NOT_REACHABLE"] = "The KMS can't connect to the proxy. Check that it runs, and check proxy_addresses in DIR/kms/kms.json.",
        ["XKS_PROXY_TIMED_OUT"] = "The proxy does not answer in time. Check its load and its key manager.",
        ["XKS_PROXY_ACCESS_DENIED"] = "The proxy refuses the credential. Enter the current one under Change.",
        ["XKS_PROXY_INVALID_CONFIGURATION"] = "The proxy does not know this path. Enter the right one under Change.",
        ["XKS_PROXY_INVALID_RESPONSE"] = "The proxy's answer does not follow the XKS specification. Check the proxy's log.",
        ["XKS_PROXY_INVALID_TLS_CONFIGURATION"] =
            "The KMS does not trust the proxy's certificate. Check its name, and check proxy_authorities in DIR/kms/kms.json.",
    };

    private static string RemedyOf(JsonNode store) =>
        Remedies.GetValueOrDefault(
            store.Text("ConnectionErrorCode"),
            "Disconnect the store and connect it again. To see the cause, run: strongroom logs --hsm servers"
        );

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var stores = (await visit.KmsAsync("DescribeCustomKeyStores", [])).Items("CustomKeyStores");
        var clusters = (await visit.TryAsync("cloudhsm", "DescribeClusters", [])).Items("Clusters");
        var active = clusters.Where(item => item.Text("State") == "ACTIVE").Select(item => item.Text("ClusterId"));
        string[] unusedClusters = [.. active.Except(stores.Select(store => store.Text("CloudHsmClusterId")))];
        var states = stores.Select(store => store.Text("ConnectionState")).ToArray();
        var noStores = Card(
            "No key stores yet",
            Hint("The KMS keeps keys in its own HSMs. With a key store, they are in a cluster of yours, or behind an external key store proxy (XKS).")
        );
        var createInCluster = Form.Dialog(
            "Create in a cluster",
            "Create a key store in a cluster",
            FormAddress("create-cluster"),
            Field.Text("Name", "name"),
            Field.Choice("Cluster", "cluster", unusedClusters),
            Field.File("Certificate of your CA", "anchor", "The file customerCA.crt, with which the cluster was initialized."),
            Field.Password("Password of the crypto user kmsuser", "password")
        );
        var createExternal = Form.Dialog(
            "Create external store",
            "Create an external key store",
            FormAddress("create-external"),
            Field.Text("Name", "name"),
            ProxyFields(proxy: null)
        );
        var isChanging = states.Any(state => state.EndsWith("ING", StringComparison.Ordinal)); // such as CONNECTING
        return new Page(Section, Section, stores.Length == 0 ? noStores : Join(stores.Select(Show)))
        {
            Watch = isChanging ? string.Join(' ', states) : "",
            Actions = [When(unusedClusters.Length > 0, createInCluster), createExternal],
            Commands = ["aws kms describe-custom-key-stores", "aws kms connect-custom-key-store --custom-key-store-id STORE"],
        };
    }

    private static string FormAddress(string operation, string? id = null) => To("stores/change", ("do", operation), ("id", id));

    private static Html ProxyFields(JsonNode? proxy) =>
        Join(
            Field.Text("Proxy endpoint", "endpoint", proxy.Text("UriEndpoint"), "For example https://xks.example.com"),
            Field.Text("Proxy path", "path", proxy.Text("UriPath").OrNull() ?? "/kms/xks/v1"),
            Field.Text("Access key id", "key", proxy.Text("AccessKeyId")),
            Field.Password("Secret access key", "secret")
        );

    private static Html Show(JsonNode store)
    {
        var id = store.Text("CustomKeyStoreId");
        var name = store.Text("CustomKeyStoreName");
        var state = store.Text("ConnectionState");
        var proxy = store["XksProxyConfiguration"];
        var isOff = state == "DISCONNECTED";
        var facts = Facts(
            ("State", Badge(state)),
            ("Id", Id(id)),
            ("Cluster", proxy is null ? Link(ShownCluster.AddressOf(store.Text("CloudHsmClusterId")), store.Text("CloudHsmClusterId")) : null),
            ("Proxy", proxy.Text("UriEndpoint") + proxy.Text("UriPath")),
            ("Created", Time(store.Moment("CreationDate")))
        );
        var warning = Hint("No key of this store can be used until you connect it again.");
        var disconnect = Form.Danger("Disconnect", $"Disconnect {name}?", FormAddress("disconnect", id), warning);
        var settings = proxy is null ? Field.Password("Password of kmsuser", "password") : ProxyFields(proxy);
        return Card(
            name,
            Join(When(state == "FAILED", Notice("bad", Below(RemedyOf(store), store.Text("ConnectionErrorCode")))), facts),
            isOff ? Form.Button("Connect", FormAddress("connect", id)) : disconnect,
            When(isOff || proxy is not null, Form.Dialog("Change", $"Change {name}", FormAddress("update", id), settings)),
            When(isOff, Form.Danger("Delete", $"Delete {name}?", FormAddress("delete", id), Hint("Only a store without keys can be deleted.")))
        );
    }
}
