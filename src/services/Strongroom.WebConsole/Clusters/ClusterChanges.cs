namespace Strongroom.WebConsole.Clusters;

/// <summary>The forms that call the CloudHSM API about a cluster.</summary>
internal static class ClusterChanges
{
    private const int MaxZones = 6;

    public static async Task<Reply> CreateAsync(Visit visit)
    {
        var zones = visit.Number("zones");
        if (zones is < 1 or > MaxZones)
        {
            throw new RefusedException($"A cluster has 1 to {MaxZones} zones.");
        }

        var input = new JsonObject
        {
            ["HsmType"] = "hsm2m.medium",
            ["TagList"] = visit.IsSet("name") ? NameTag(visit) : null,
            ["Mode"] = visit["mode"].OrNull(),
            ["SourceBackupId"] = visit["backup"].OrNull(),
            ["SubnetIds"] = Enumerable.Range(0, zones).Select(zone => $"subnet-0000000{(char)('a' + zone)}").ToJson(),
            ["BackupRetentionPolicy"] = visit.IsSet("days") ? Retention(visit) : null,
        };
        var created = await visit.CloudHsmAsync("CreateCluster", input);
        var nextSteps = visit.IsSet("backup") ? " Add an HSM. Then an admin accepts the restored users and keys with: strongroom store accept" : "";
        return new Done(ShownCluster.AddressOf(created["Cluster"].Text("ClusterId")), "The cluster was created." + nextSteps);
    }

    public static async Task<Reply> RunAsync(Visit visit)
    {
        var operation = visit["do"];
        (JsonObject Input, string Message) change = operation switch
        {
            "CreateHsm" => (new() { ["AvailabilityZone"] = visit["zone"] }, ""),
            "DeleteHsm" => (new() { ["HsmId"] = visit["item"] }, "The HSM is being removed."),
            "InitializeCluster" => (
                new() { ["SignedCert"] = visit["certificate"] + "\n", ["TrustAnchor"] = visit["anchor"] + "\n" },
                "The cluster is initialized."
            ),
            "ModifyCluster" => (new() { ["BackupRetentionPolicy"] = Retention(visit) }, "The retention was changed."),
            "TagResource" => (new() { ["TagList"] = NameTag(visit) }, "The name was changed."),
            "DeleteCluster" => ([], "The cluster is being deleted."),
            _ => throw new RefusedException($"The console can't call '{operation}'."),
        };
        if (operation == "DeleteCluster")
        {
            visit.RequireConfirmation(visit.Id);
        }

        change.Input[operation == "TagResource" ? "ResourceId" : "ClusterId"] = visit.Id;
        await visit.CloudHsmAsync(operation, change.Input);
        return new Done(operation == "DeleteCluster" ? "clusters" : ShownCluster.AddressOf(visit.Id), change.Message);
    }

    private static JsonObject Retention(Visit visit) => new() { ["Type"] = "DAYS", ["Value"] = visit["days"] };

    private static JsonArray NameTag(Visit visit) => new(new JsonObject { ["Key"] = "Name", ["Value"] = visit["name"] });
}
