using System.CommandLine;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class StoreOptionTests
{
    [Theory]
    [InlineData("--etcd-endpoints is missing", "--store etcd")]
    [InlineData("for a cluster whose records are in etcd", "--etcd-endpoints 127.0.0.1:2379")]
    [InlineData("is not the address of an etcd member", "--store etcd --etcd-endpoints 127.0.0.1")]
    [InlineData("has no TLS", "--store etcd --etcd-endpoints http://127.0.0.1:2379")]
    [InlineData("There is no file /nowhere/ca.crt", "--store etcd --etcd-endpoints 127.0.0.1:2379 --etcd-ca /nowhere/ca.crt")]
    public void Options_that_name_no_usable_etcd_are_refused(string why, string options)
    {
        var command = new RootCommand();
        foreach (var option in StoreOption.All)
        {
            command.Add(option);
        }

        var refusal = Assert.Throws<RefusalException>(() => StoreOption.Find(command.Parse(options)));
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }
}
