using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings.Merging;

/// <summary>The cluster's audit settings change while machine A has a pending edit of them.</summary>
public sealed class ReceiverChangesTests(TestHsm hsm) : TwoMachines(hsm)
{
    // Each receiver is two letters: its name and its address. With a third letter, it also gets the trail.
    [Theory]
    [InlineData("ax", "ax", "", "", "not in effect")]
    [InlineData("ax by cz", "ax by cz", "by", "by", "not in effect")]
    [InlineData("ax bx", "ax bx", "bx", "bx", "not in effect")]
    [InlineData("ax by", "ax cz", "by", "cz", "not in effect")]
    [InlineData("ax", "ay", "", "ay", "not in effect")]
    [InlineData("ax", "ax", "by", "by", "not in effect")]
    [InlineData("ax", "ax", "bx", "bx", "not in effect")]
    [InlineData("ax", "ax", "ay", "ay", "not in effect")]
    [InlineData("ax", "ax", "axt", "axt", "not in effect")]
    [InlineData("", "", "ax", "ax", "not in effect")]
    [InlineData("ax", "ax by", "ax bz", "ax by", "differs")]
    [InlineData("ax", "ax bx cx dx ex fx gx hx", "ax iy", "ax bx cx dx ex fx gx hx", "differs")]
    [InlineData("by", "by", "ax by", "by ax", "differs")]
    public void File_follows_only_the_receivers(string common, string edit, string shared, string kept, string text)
    {
        Share(common);
        A.Update();
        Edit(edit);
        Share(shared);
        var stored = Stored;

        A.Update();

        Assert.Empty(A.Update());
        Assert.Equal(JsonOf(kept, keepDays: 30), ReadFile(A));
        Assert.Empty(stored.WritesTo(Stored));
        Assert.Contains(text, Assert.Single(A.Findings).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Edit_is_shared_after_the_restart_and_brings_no_receiver_back(bool isUpgraded)
    {
        Share("ax");
        A.Update();
        if (isUpgraded)
        {
            var file = MergeFiles.OfCluster(A.Layout, TestHsm.Cluster).CommonFile;
            var values = JsonNode.Parse(File.ReadAllText(file))!.AsObject();
            Assert.Single(values, value => value.Value!.AsObject().Remove("json"));
            File.WriteAllText(file, values.ToJsonString());
            A.Update();
        }

        Edit("ax");
        Share("");
        A.StartHsm(TimeSpan.FromHours(1));

        A.Settings.CommitEdits();
        A.Update();
        A.Update();
        B.Update();

        Assert.All([A, B], machine => Assert.Equal(JsonOf("", keepDays: 30), ReadFile(machine)));
    }

    private static string? JsonOf(string receivers, int? keepDays = null)
    {
        var audit = new JsonObject();
        if (receivers is not "")
        {
            audit["forward"] = new JsonArray([.. receivers.Split(' ').Select(ReceiverOf)]);
        }

        if (keepDays is not null)
        {
            audit["keepDays"] = keepDays;
        }

        return audit.Count > 0 ? SharedValue.JsonOf(audit) : null;
    }

    private static JsonObject ReceiverOf(string letters)
    {
        var receiver = new JsonObject { ["name"] = letters[..1], ["to"] = $"{letters[1]}.test:1" };
        if (letters.Length > 2)
        {
            receiver["calls"] = true;
        }

        return receiver;
    }

    private static string? ReadFile(SharingMachine machine)
    {
        return SharedValue.JsonOf(SavedJson.ReadNode(machine.HsmSettings)!["audit"]);
    }

    private void Edit(string receivers) => A.EditHsm($"\"audit\": {JsonOf(receivers, keepDays: 30)}");

    private void Share(string receivers)
    {
        var stored = Stored.Find(SharedValue.Kind, "hsm/audit");
        var next = SharedValue.CreateSuccessor(stored, known: 0, isNew: true, "hsm/audit", JsonOf(receivers));
        Stored = Stored.With(SharedValue.Kind, next);
    }
}
