using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>Each way to add an HSM on this machine, and each way to remove one. The lab has those for other machines.</summary>
public sealed class ReplacedHsmTests(ReplacedHsmTests.Own own) : IClassFixture<ReplacedHsmTests.Own>
{
    private const string Admin = "--as-password-file \"$STRONGROOM_DIR/customer/admin.password\"";
    private const string Api = "/usr/bin/aws --endpoint-url $AWS_ENDPOINT_URL cloudhsmv2";
    private const string Apply = $"strongroom apply --yes {Admin} wanted.json";

    /// <summary>A cluster whose first HSM has audit settings that somebody chose.</summary>
    public sealed class Own : QuickstartDeployment
    {
        public Own()
        {
            var file = Path.Combine(Dir, "hsms", OnlyHsm().GetProperty("hsm").GetString()!, "hsm.json");
            var settings = JsonNode.Parse(File.ReadAllText(file))!;
            settings["audit"] = JsonNode.Parse("""{"capacityMiB": 777}""");
            File.WriteAllText(file, settings.ToJsonString());
        }
    }

    [Theory]
    [InlineData($"strongroom hsm create {Admin}", $"strongroom hsm delete $HSM {Admin}")]
    [InlineData($"strongroom hsm create {Admin}", $"strongroom hsm zeroize $HSM --yes && strongroom hsm delete $HSM {Admin}")]
    [InlineData($"{Api} create-hsm --cluster-id $CLUSTER --availability-zone ${{AWS_REGION}}b", $"{Api} delete-hsm --cluster-id $CLUSTER --hsm-id $HSM")]
    [InlineData(
        $$"""echo '{"cluster": {"hsms": [{"zone": "a"}, {"zone": "b"}] } }' >wanted.json && {{Apply}}""",
        $$"""echo '{"cluster": {"hsms": [{"zone": "a"}] } }' >wanted.json && {{Apply}}"""
    )]
    public void New_HSM_gets_the_audit_settings_and_its_removal_begins_an_epoch_and_keeps_its_log(string add, string remove)
    {
        var first = own.OnlyHsm();
        Run(
            """CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$(cat "$STRONGROOM_DIR/customer/admin.password")" cloudhsm-cli cluster setting set --auto-join on""",
            first
        );

        Run(add, first);

        Waiting.Until(() => Hsms().Count(hsm => Text(hsm, "state") == "active") == 2, "the new HSM serves");
        var added = Hsms().Single(hsm => Text(hsm, "hsm") != Text(first, "hsm"));
        Assert.Equal(777L << 20, TestDeployment.MetricOf(Text(added, "address"), "strongroom_audit_capacity_bytes"));

        Run(remove, added);

        Waiting.Until(() => !Directory.Exists(Path.Combine(own.Dir, "hsms", Text(added, "hsm"))), "the HSM is deleted");
        Assert.Equal(first.GetProperty("epoch").GetInt64() + 1, own.OnlyHsm().GetProperty("epoch").GetInt64());
        Assert.True(Directory.GetFiles(Path.Combine(own.Dir, "audit-of-lost-hsms", Text(added, "hsm"))).Length > 1);
    }

    private static string Text(JsonElement hsm, string name) => hsm.GetProperty(name).GetString()!;

    private JsonElement[] Hsms() => [.. own.Status().GetProperty("hsms").EnumerateArray()];

    private void Run(string command, JsonElement hsm)
    {
        using var scratch = new Scratch();
        var environment = new Dictionary<string, string>(own.Variables)
        {
            ["HSM"] = Text(hsm, "hsm"),
            ["CLUSTER"] = Text(hsm, "cluster"),
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["https_proxy"] = "http://127.0.0.1:1", // a client that ignores the endpoint must not leave this machine
            ["no_proxy"] = new Uri(own.Variables["AWS_ENDPOINT_URL"]).Host,
        };
        Programs.Run("bash", ["-c", $". \"$0/env\" && {command}", own.Dir], environment, folder: scratch.Folder).MustSucceed();
    }
}
