namespace Strongroom.WebConsole.Clusters;

/// <summary>The backups of the person's account, by region.</summary>
internal static class BackupsPage
{
    public static async Task<Reply> ShowAsync(Visit visit)
    {
        List<Html> cards = [ClusterListPage.Menu("Backups")];
        List<string> states = [];
        foreach (var region in (await RegionMenu.ListAsync(visit)).Prepend(visit.Region).Distinct())
        {
            cards.Add(await CardAsync("Backups in " + region, async () =>
                {
                    var backups = (await ShownCluster.ListAllAsync(visit, "Backups", region))
                        .Where(backup => backup.Text("BackupState") != "DELETED")
                        .ToArray();
                    states.AddRange(backups.Select(backup => backup.Text("BackupState")));
                    var rows = backups.OrderByDescending(backup => backup.Moment("CreateTimestamp")).Select(backup => Row(visit, region, backup));
                    return Table(["Backup", "Cluster", "State", "Created", "Actions"], rows, "There are no backups in this region.");
                }));
        }

        return new Page(ClusterListPage.Section, "Backups", Join(cards))
        {
            Watch = states.Contains("CREATE_IN_PROGRESS") ? string.Join(' ', states) : "",
            Commands = ["aws cloudhsmv2 describe-backups", $"strongroom backup create --region {visit.Region}"],
        };
    }

    public static async Task<Reply> ChangeAsync(Visit visit)
    {
        var operation = visit["do"];
        var destination = visit["destination"];
        var message = operation switch
        {
            "CopyBackupToRegion" => $"The backup is being copied to {destination}.",
            "DeleteBackup" => "The backup will be deleted in 7 days.",
            "RestoreBackup" => "The backup is kept.",
            _ => throw new RefusedException($"The console can't call '{operation}'."),
        };
        await visit.CloudHsmAsync(operation, new() { ["BackupId"] = visit.Id, ["DestinationRegion"] = destination.OrNull() }, visit["in"].OrNull());
        return new Done("backups", message);
    }

    private static Html?[] Row(Visit visit, string region, JsonNode backup)
    {
        var id = backup.Text("BackupId");
        var state = backup.Text("BackupState");
        var hint = Hint("The new cluster has the id of the backup's cluster, so that one must be deleted first.");
        var zones = Field.Number("Availability zones", "zones", 3, 1, 6);
        var restore = region == visit.Region ? Form.Dialog("Restore", $"Create a cluster from {id}", To("clusters/new", ("backup", id)), hint, zones) : null;
        return
        [
            Below(Id(id), backup["SourceRegion"] is null ? "" : $"copied from {backup.Text("SourceRegion")}"),
            Id(backup.Text("ClusterId") + backup.Text("SourceCluster")),
            Join(Badge(state), backup.Moment("DeleteTimestamp") is { } end ? H($"<div class=\"muted\">{Time(end)}</div>") : null),
            Time(backup.Moment("CreateTimestamp")),
            state switch
            {
                "READY" => Actions(
                    restore,
                    Form.Dialog("Copy", $"Copy {id} to another region", AddressOf("CopyBackupToRegion"), Field.Text("Destination region", "destination")),
                    Form.Danger("Delete", $"Delete {id}?", AddressOf("DeleteBackup"), Hint("You can cancel the deletion for 7 days."))
                ),
                "PENDING_DELETION" => Form.Button("Cancel deletion", AddressOf("RestoreBackup")),
                _ => null,
            },
        ];

        string AddressOf(string operation) => To("backups/change", ("id", id), ("in", region), ("do", operation));
    }
}
