using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmProvider;

/// <summary>
/// The OpenSSL provider <c>cloudhsm</c> with the openssl program of this system. <c>./test platforms</c> runs the same script with those of other
/// releases of Debian.
/// </summary>
[Collection(typeof(SharedDeployment))]
public sealed class ProviderTests(QuickstartDeployment deployment) : IDisposable
{
    private readonly Scratch _scratch = new();

    [Fact]
    public void Every_command_of_openssl_uses_keys_of_the_HSM_through_the_provider()
    {
        var scripts = Path.Combine(Programs.Repository, "tests", "system", "debian");
        Programs.Run("bash", [Path.Combine(scripts, "provider-keys.sh"), _scratch["keys"]], deployment.Variables).MustSucceed();
        File.Copy(Path.Combine(deployment.Dir, "env"), _scratch["env"]);
        Programs.Run("bash", [Path.Combine(scripts, "provider.sh"), Programs.Repository, "", _scratch.Folder]).MustSucceed();
    }

    public void Dispose() => _scratch.Dispose();
}
