namespace Strongroom.WebConsole.Clusters;

/// <summary>The clusters of the person's account.</summary>
internal static class ClusterListPage
{
    public const string Section = "Clusters";

    public static Html Menu(string current) => Tabs(current, ("Clusters", "clusters"), ("Backups", "backups"));

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var clusters = await ShownCluster.ListAsync(visit);
        var modes = new[] { ("NON_FIPS", "NON_FIPS: all algorithms"), ("FIPS", "FIPS: only approved algorithms") };
        var create = Form.Dialog(
            "Create cluster",
            "Create a cluster",
            "clusters/new",
            Field.Optional("Name", "name"),
            Field.Choice("Mode", "mode", modes, hint: "This can't be changed later."),
            Field.Number("Availability zones", "zones", 3, 1, 6),
            Field.Number("Days to keep backups", "days", 90, 7, 379),
            Hint("Next you create the first HSM, have your CA sign the cluster's certificate, and set the admin's password.")
        );
        var table = Table(["Cluster", "State", "HSMs by zone", "Mode", "Created"], clusters.Select(Row), "There are no clusters yet.");
        return new Page(Section, Section, Join(Menu("Clusters"), Card("Clusters in " + visit.Region, table)))
        {
            Actions = [create],
            Watch = string.Concat(clusters.Select(cluster => cluster.Watch)),
            Commands =
            [
                "aws cloudhsmv2 describe-clusters",
                "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode NON_FIPS --subnet-ids subnet-0000000a",
            ],
        };
    }

    private static Html?[] Row(ShownCluster cluster) =>
        [
            Below(Link(cluster.Address(), cluster.Name), cluster.Name == cluster.Id ? "" : cluster.Id),
            Badge(cluster.State),
            cluster.Hsms.Length == 0
                ? Quiet("None")
                : Actions([.. cluster.Hsms.OrderBy(hsm => hsm.Text("AvailabilityZone"), StringComparer.Ordinal).Select(ZoneBadge)]),
            cluster.Details.Text("Mode"),
            Time(cluster.Details.Moment("CreateTimestamp")),
        ];

    private static Html ZoneBadge(JsonNode hsm) =>
        hsm.Text("State") == "ACTIVE"
            ? Badge(hsm.Text("AvailabilityZone"), "quiet")
            : Badge($"{hsm.Text("AvailabilityZone")}: {Words(hsm.Text("State"))}", "warn");
}
