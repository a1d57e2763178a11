using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary><c>strongroom cluster create --address</c>.</summary>
public sealed class AddressTests : IDisposable
{
    private readonly string _address = LoopbackAddress.Draw();
    private readonly TestDeployment _deployment = new();
    private readonly Scratch _scratch = new();

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public void An_HSM_serves_on_the_address_that_it_was_given()
    {
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ["ceremony", "create", "--no-passphrase", "--out", _scratch["roots"]]).MustSucceed();
        string[] create = ["cluster", "create", "--ceremony", _scratch["roots"], "--address"];
        _deployment.Strongroom([.. create, "here"]).MustFail("here is not an IP address");
        _deployment.Strongroom([.. create, "0.0.0.0"]).MustFail("Choose another --address");
        Assert.Empty(_deployment.Status().GetProperty("hsms").EnumerateArray());

        _deployment.Strongroom([.. create, _address]).MustSucceed();
        Assert.Equal(_address, _deployment.OnlyHsm().GetProperty("address").GetString());
        _deployment.Strongroom([.. create, _address]).MustFail($"{_address} is the address of another HSM");
    }
}
