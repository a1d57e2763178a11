using System.Text.Json;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Kms.Tests.Maintenance;

public sealed class MaintenanceReportTests
{
    [Fact]
    public void Members_that_a_later_release_adds_are_ignored()
    {
        var report = new MaintenanceReport(Older: null, "damaged", [], IsChecking: false, [], new());
        var json = JsonSerializer.SerializeToNode(report, MaintenanceJson.Default.MaintenanceReport)!;
        json["added"] = new System.Text.Json.Nodes.JsonArray(1, "two");

        Assert.Equal("damaged", json.Deserialize(MaintenanceJson.Default.MaintenanceReport)!.Damaged);
    }
}
