using Strongroom.OtherClients;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>The CloudHSM API with a current boto3, in both protocols. Each test has its own server, because it changes the only backup.</summary>
[SystemTest(Needs.Clients)]
public sealed class ProtocolTests : IAsyncLifetime
{
    private readonly ServedCloudHsm _served = new();

    public ValueTask InitializeAsync() => _served.InitializeAsync();

    public ValueTask DisposeAsync() => _served.DisposeAsync();

    [Theory]
    [InlineData(true, "application/cbor")]
    [InlineData(false, "application/x-amz-json-1.1")]
    public void Boto3_gets_the_results_and_errors_of_all_operations(bool isCbor, string type) =>
        Assert.Equal(
            "18 operations ok\n",
            ClientScripts.RunNewBoto3(_served.User, _served.Url, isCbor, "cloudhsm_operations.py", type, _served.Forbidden.Id, _served.Forbidden.Secret)
        );

    [Fact]
    public void Boto3_manages_a_cluster_with_paginators_in_CBOR() =>
        Assert.Equal("cloudhsm ok\n", ClientScripts.RunNewBoto3(_served.User, _served.Url, isCbor: true, "cloudhsm.py"));
}
