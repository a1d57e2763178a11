using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.ServiceHost.KmsHosting;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class ProxyTimeoutTests : IDisposable
{
    private readonly TemporaryDirectory _dir = new();

    [Theory]
    [InlineData("null", 250)]
    [InlineData("2000", 2000)]
    public void Setting_limits_the_time_for_proxy_requests(string setting, int limit) =>
        Assert.Equal(TimeSpan.FromMilliseconds(limit), KmsConfiguration.ProxiesOf(Read(setting)).AnswerWithin);

    [Theory]
    [InlineData("0")]
    [InlineData("60001")]
    public void A_limit_outside_the_range_is_refused(string setting) =>
        Assert.Contains("proxy_timeout_ms", Assert.Throws<RefusalException>(() => Read(setting)).Message, StringComparison.Ordinal);

    public void Dispose() => _dir.Dispose();

    private KmsRecord Read(string setting)
    {
        Directory.CreateDirectory(_dir["kms"]);
        File.WriteAllText(_dir["kms/kms.json"], $$"""{"format": 1, "cluster": "cluster-aaaaaaaaaaa", "server": "kms", "proxy_timeout_ms": {{setting}}}""");
        return new KmsFiles(new Layout(_dir.Path)).Read()!;
    }
}
