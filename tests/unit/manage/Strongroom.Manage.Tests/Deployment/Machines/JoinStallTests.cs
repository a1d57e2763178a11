using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class JoinStallTests
{
    [Theory]
    [InlineData("net/http: TLS handshake timeout", "TLS handshakes in time", "processor time")]
    [InlineData("read tcp 10.0.0.3:2380->10.0.0.1:41234: i/o timeout", "TLS handshakes in time", "port 2380")]
    [InlineData("remote error: tls: bad certificate", "a certificate is refused", "NAT")]
    [InlineData("x509: certificate signed by unknown authority", "a certificate is refused", "NAT")]
    [InlineData("dial tcp 10.0.0.1:2380: connect: connection refused", "can't connect", "port 2380")]
    [InlineData("listen tcp 10.0.0.3:2380: bind: address already in use", "can't open its ports", "disable --now etcd")]
    [InlineData("write db: no space left on device", "no disk space", "Make room")]
    [InlineData("remote error: tls: unknown certificate", "a certificate is refused", "NAT")]
    [InlineData("connect: no route to host", "can't connect", "port 2380")]
    [InlineData("connect: network is unreachable", "can't connect", "port 2380")]
    [InlineData("context deadline exceeded", "its connections or TLS handshakes", "port 2380")]
    [InlineData("Client.Timeout exceeded", "its connections or TLS handshakes", "port 2380")]
    [InlineData("slow fdatasync", "too slowly", "faster disk")]
    public void Newest_known_error_of_the_member_is_named_with_its_step(string error, string cause, string step)
    {
        var stall = JoinStall.OfMember(["connect: no route to host", $$"""{"level":"warn","error":"{{error}}"}""", "another warning"]);

        Assert.Contains(cause, stall.Cause, StringComparison.Ordinal);
        Assert.Contains(error, stall.Cause, StringComparison.Ordinal);
        Assert.Contains(step, stall.Step, StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_error_is_quoted()
    {
        Assert.EndsWith("\nlast", JoinStall.OfMember(["first", "last"]).Cause, StringComparison.Ordinal);
        var quoted = JoinStall.OfMember([new string('x', 501)]).Cause.Split('\n')[1];
        Assert.Equal(500, quoted.Length);
        Assert.EndsWith("in time.", JoinStall.OfMember([]).Cause, StringComparison.Ordinal);
    }
}
