using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.Kms.Tests.Kmip;

namespace Strongroom.Kms.Tests;

/// <summary>Every operation that answers in pages, in a region where no other test makes anything.</summary>
public sealed class PagingTests(KmsWorld world)
{
    private const string Quiet = "zz-east-3";
    private const int Made = 5;

    public static TheoryData<string> Lists =>
        [.. ServiceModel.Kms.Operations.Values.Where(operation => operation.Input.Members.ContainsKey("Marker")).Select(operation => operation.Name)];

    [Theory]
    [MemberData(nameof(Lists))]
    public async Task Pages_have_each_item_once_and_wrong_markers_are_refused(string operation)
    {
        var request = await FillAsync(operation);
        var member = ServiceModel.Kms.Operations[operation].Output!.Members.First(one => one.Value.Kind == ShapeKind.List).Key;
        var all = (await PageAsync(request, null)).Items;
        for (var limit = 1; limit <= 3; limit++)
        {
            var (found, marker) = (new List<string>(), (JsonNode?)null);
            request["Limit"] = limit;
            do
            {
                (var page, marker) = await PageAsync(request, marker);
                Assert.InRange(page.Length, marker is null ? 0 : 1, limit);
                found.AddRange(page);
            } while (marker is not null);

            Assert.Equal(all, found);
        }

        foreach (var marker in (string[])["?", "bmFtZQ==", await OtherMarkerAsync(operation)])
        {
            request["Marker"] = marker;
            Assert.Equal("InvalidMarkerException", (await CallAsync(operation, request.DeepClone().AsObject())).Result);
        }

        request.Remove("Marker");
        request["Limit"] = 0;
        Assert.Equal("ValidationException", (await CallAsync(operation, request.DeepClone().AsObject())).Result);
        request["Limit"] = 1001;
        Assert.Equal("ValidationException", (await CallAsync(operation, request)).Result);

        async Task<(string[] Items, JsonNode? Marker)> PageAsync(JsonObject request, JsonNode? marker)
        {
            request = request.DeepClone().AsObject();
            request["Marker"] = marker?.DeepClone();
            var answer = (await CallAsync(operation, request)).Ok;
            Assert.Equal(answer["Truncated"]!.GetValue<bool>(), answer.ContainsKey("NextMarker"));
            return ([.. answer[member]!.AsArray().Select(item => item!.ToJsonString())], answer["NextMarker"]);
        }
    }

    // A marker from another operation, or from the same operation in another account. An account has several aliases from the beginning.
    private async Task<string> OtherMarkerAsync(string operation) =>
        (await world.CallAsync(operation == "ListAliases" ? world.Admin : world.Stranger, "ListAliases", new JsonObject { ["Limit"] = 1 })).Ok[
            "NextMarker"
        ]!.GetValue<string>();

    // Makes some items, and the request that lists them.
    private async Task<JsonObject> FillAsync(string operation)
    {
        var key = (
            await CallAsync(
                "CreateKey",
                new JsonObject
                {
                    ["Tags"] = new JsonArray([.. Enumerable.Range(0, Made).Select(number => new JsonObject { ["TagKey"] = $"t{number}", ["TagValue"] = "" })]),
                }
            )
        ).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();
        for (var number = 0; number < Made; number++)
        {
            var (maker, input) = operation switch
            {
                "ListKeys" => ("CreateKey", new JsonObject()),
                "ListAliases" => ("CreateAlias", new JsonObject { ["TargetKeyId"] = key, ["AliasName"] = $"alias/{Guid.NewGuid()}" }),
                "ListKeyRotations" => ("RotateKeyOnDemand", new JsonObject()),
                "ListGrants" or "ListRetirableGrants" => (
                    "CreateGrant",
                    new JsonObject
                    {
                        ["GranteePrincipal"] = $"arn:aws:iam::{world.OtherAccount}:user/stranger",
                        ["RetiringPrincipal"] = Retirer,
                        ["Operations"] = new JsonArray("Encrypt"),
                    }
                ),
                "DescribeCustomKeyStores" => ("CreateCustomKeyStore", Store(number)),
                "ListKmipObjects" when number > 0 => ("CreateKmipKey", new JsonObject { ["ClientName"] = $"{operation}0", ["Name"] = $"{number}" }),
                "ListKmipClients" or "ListKmipObjects" or "ListKmipScopes" => ("CreateKmipClient", KmipUser.NewClient($"{operation}{number}", "stranger", key)),
                _ => ("DescribeKey", new JsonObject()),
            };
            (input["KeyId"], input["Scope"]) = (key, $"{operation}{number}");
            Assert.Equal("OK", (await CallAsync(maker, input)).Result);
        }

        return operation switch
        {
            "ListKeys" or "ListAliases" or "DescribeCustomKeyStores" => [],
            "ListRetirableGrants" => new JsonObject { ["RetiringPrincipal"] = Retirer },
            _ => new JsonObject { ["KeyId"] = key },
        };
    }

    // The KMS contacts the proxy only when the store is connected, and this store never is.
    private static JsonObject Store(int number) =>
        new()
        {
            ["CustomKeyStoreName"] = $"store{number}",
            ["CustomKeyStoreType"] = "EXTERNAL_KEY_STORE",
            ["XksProxyConnectivity"] = "VPC_ENDPOINT_SERVICE",
            ["XksProxyVpcEndpointServiceName"] = $"com.amazonaws.vpce.us-east-1.vpce-svc-{number:D17}",
            ["XksProxyUriEndpoint"] = $"https://store{number}.example",
            ["XksProxyUriPath"] = "/kms/xks/v1",
            ["XksProxyAuthenticationCredential"] = new JsonObject { ["AccessKeyId"] = "AKIAPAGINGPAGINGPAG2", ["RawSecretAccessKey"] = new string('s', 43) },
        };

    private Task<Answer> CallAsync(string operation, JsonObject input) => world.CallAsync(world.Stranger, operation, input, Quiet);

    private string Retirer => $"arn:aws:iam::{world.OtherAccount}:root";
}
