using System.Security.Authentication;

namespace Strongroom.Platform.Tests.Network;

public sealed class ConnectionFaultTests
{
    [Fact]
    public void Describe_names_the_cause_however_it_is_wrapped()
    {
        var refusal = new AuthenticationException("cause");
        var wrapped = new AuthenticationException("see inner exception", refusal);
        Exception[] failures =
        [
            refusal,
            wrapped,
            new HttpRequestException("see inner exception", refusal),
            new HttpRequestException("see inner exception", wrapped),
            new HttpRequestException("cause"),
            new HttpRequestException("see inner exception", new IOException("cause", new IOException("detail"))),
        ];

        Assert.All(failures, failure => Assert.Equal("cause", ConnectionFault.Describe(failure)));
    }
}
