using System.Security.Cryptography;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Library;

[Collection(typeof(SharedDeployment))]
public sealed class LocalConnectionTests(QuickstartDeployment deployment)
{
    private const string Moved = "strongroom_connections_moved_total";

    [Theory]
    [InlineData(1)]
    [InlineData(1, "--enable-local-socket")]
    [InlineData(0, "--disable-local-socket")]
    public void Connection_moves_unless_the_option_forbids_it(int moves, params string[] options)
    {
        using var scratch = new Scratch();
        var configuration = LibraryConfiguration.Write(scratch, deployment, ["--key-types", "EC", .. options]);
        var before = deployment.Metric(Moved);
        using var token = Token.Of(deployment.Module, deployment.Pin, "STRONGROOM_PKCS11_CONFIG", configuration);
        for (var count = 1; count <= 200; count++)
        {
            var data = RandomNumberGenerator.GetBytes(count * 1500);
            Assert.Equal(SHA256.HashData(data), token.Digest(new Mechanism(Ckm.Sha256), data).Output);
        }

        Assert.Equal(before + moves, deployment.Metric(Moved));
    }
}
