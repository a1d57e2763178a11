using System.Text.Json.Nodes;
using Strongroom.OtherClients;

namespace Strongroom.Kms.Tests;

/// <summary>AWS's clients with the protocol Smithy RPC v2 CBOR.</summary>
[SystemTest(Needs.Clients)]
public sealed class ProtocolTests(KmsWorld world)
{
    [Fact]
    public async Task Boto3_gets_the_same_results_and_events_in_both_protocols()
    {
        await world.AddRoleAsync("protocols", null);
        var json = EventsOf(ClientScripts.RunNewBoto3(world.Admin, world.Url, isCbor: false, "kms_and_sts.py", "application/x-amz-json-1.1"));
        var cbor = EventsOf(ClientScripts.RunNewBoto3(world.Admin, world.Url, isCbor: true, "kms_and_sts.py", "application/cbor"));
        Assert.Equal(7, json.Length);
        Assert.Equal(json, cbor);

        string[] EventsOf(string key) => [.. world.EventsOf(key).Select(logged => Describe(logged).Replace(key, "KEY", StringComparison.Ordinal))];

        static string Describe(JsonNode logged) => $"{logged["userIdentity"]} {logged["eventName"]} {logged["requestParameters"]} {logged["errorCode"]}";
    }

    [Fact]
    public void JavaScript_client_works_in_CBOR() => Assert.Equal("kms ok\n", ClientScripts.Run(world.Admin, world.Url, "kms.mjs", "cbor"));
}
