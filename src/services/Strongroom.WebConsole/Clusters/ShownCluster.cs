namespace Strongroom.WebConsole.Clusters;

/// <summary>A cluster as DescribeClusters shows it.</summary>
internal sealed record ShownCluster(JsonNode Details)
{
    public string Id => Details.Text("ClusterId");

    /// <summary>The tag Name, which AWS's consoles also use as a name. The id if there is no such tag.</summary>
    public string Name => Array.Find(Details.Items("TagList"), tag => tag.Text("Key") == "Name").Text("Value").OrNull() ?? Id;

    public string State => Details.Text("State");

    public JsonNode[] Hsms => Details.Items("Hsms");

    /// <summary>Whether it is not activated yet.</summary>
    public bool IsNew => State is "CREATE_IN_PROGRESS" or "UNINITIALIZED" or "INITIALIZE_IN_PROGRESS" or "INITIALIZED";

    /// <summary>The states of the cluster and its HSMs while one of them is changing. Otherwise empty.</summary>
    public string Watch => States.Contains("IN_PROGRESS", StringComparison.Ordinal) ? States : "";

    private string States => string.Join(' ', Hsms.Select(hsm => hsm.Text("State")).Prepend(State));

    public static string AddressOf(string id, string tab = "") => To("cluster", ("id", id), ("tab", tab));

    /// <summary>Asks the API for the request's cluster, so that people reach only clusters they may see.</summary>
    public static async Task<ShownCluster> ReadAsync(Visit visit)
    {
        var filters = new JsonObject { ["clusterIds"] = new[] { visit.Id }.ToJson() };
        var described = await visit.CloudHsmAsync("DescribeClusters", new() { ["Filters"] = filters });
        return described.Items("Clusters") is [var found] && found.Text("ClusterId") == visit.Id
            ? new ShownCluster(found)
            : throw new RefusedException($"Your account has no cluster '{visit.Id}' in {visit.Region}.");
    }

    public static async Task<ShownCluster[]> ListAsync(Visit visit) =>
        [.. (await ListAllAsync(visit, "Clusters", region: null)).Select(found => new ShownCluster(found)).Where(cluster => cluster.State != "DELETED")];

    /// <param name="listName">Clusters or Backups.</param>
    /// <param name="region">Null for the session's region.</param>
    public static Task<List<JsonNode>> ListAllAsync(Visit visit, string listName, string? region) =>
        Answers.ReadPagesAsync(token => visit.CloudHsmAsync("Describe" + listName, new() { ["NextToken"] = token }, region), listName, "NextToken");

    public string Address(string tab = "") => AddressOf(Id, tab);

    public string FormAddress(string path, string operation, string? item = null) => To("cluster/" + path, ("id", Id), ("do", operation), ("item", item));
}
