using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>A running cluster's HSM gets another address, through a command and through an administrator who edits hsm.json.</summary>
public sealed class AddressChangeTests(AddressChangeTests.Own own) : IClassFixture<AddressChangeTests.Own>
{
    /// <summary>A deployment whose HSM changes its address.</summary>
    public sealed class Own : QuickstartDeployment;

    [Fact]
    public void Clients_and_the_CloudHSM_API_follow_an_HSM_to_another_address()
    {
        var (first, second) = (LoopbackAddress.Draw(), LoopbackAddress.Draw());
        own.Strongroom("hsm", "set-address", "--address", first).MustSucceed();
        MustServeAt(first);

        var hsm = own.OnlyHsm().GetProperty("hsm").GetString()!;
        var settings = Path.Combine(own.Dir, "hsms", hsm, "hsm.json");
        File.WriteAllText(settings, File.ReadAllText(settings).Replace(first, second, StringComparison.Ordinal));
        own.WaitForText("doctor", $"serves at {first}, but its hsm.json names {second}");
        own.Strongroom("hsm", "restart", hsm).MustSucceed();
        MustServeAt(second);
    }

    private void MustServeAt(string address)
    {
        const string Ask =
            """. "$0/env" && aws cloudhsmv2 describe-clusters --query 'Clusters[0].Hsms[].EniIp' --output text && aws kms create-key >/dev/null""";
        Assert.Equal(address, own.Address());
        own.Pkcs11LoggedIn("--list-objects").MustSucceed();
        own.WaitForKms();
        var variables = new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin", ["AWS_EC2_METADATA_DISABLED"] = "true" };
        Assert.Equal(address, Programs.Run("bash", ["-c", Ask, own.Dir], variables).MustSucceed().Output.Trim());
    }
}
