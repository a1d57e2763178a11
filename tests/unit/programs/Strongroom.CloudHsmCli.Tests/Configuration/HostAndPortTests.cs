using System.Net;
using Strongroom.CloudHsmCli.Configuration;
using Strongroom.CloudHsmCli.Shell;

namespace Strongroom.CloudHsmCli.Tests.Configuration;

public sealed class HostAndPortTests
{
    // No resolver asks a server for a name with an empty label.
    private static readonly HostAndPort Gone = new("gone..example", HostAndPort.DefaultPort);

    [Fact]
    public void HSM_with_an_unresolvable_name_is_skipped_when_there_is_another_HSM()
    {
        Assert.Equal([new IPEndPoint(IPAddress.Loopback, 2223)], HostAndPort.ResolveAny([Gone, new HostAndPort("127.0.0.1", 2223)]));
        Assert.Contains("gone..example", Assert.Throws<CommandRefusedException>(() => HostAndPort.ResolveAny([Gone])).Message, StringComparison.Ordinal);
    }
}
