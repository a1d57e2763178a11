using Strongroom.Store.Etcd;

namespace Strongroom.Store.Tests.Etcd;

public sealed class EtcdLocationTests
{
    private const string Files = "?ca=/e/ca.crt&cert=/e/client%20a.crt&key=/e/client.key";

    [Fact]
    public void Parse_reads_members_name_and_files()
    {
        var location = EtcdLocation.Parse("etcd://10.0.0.1:2379,etcd-b.example:2379,[::1]:2379/cluster-abc" + Files);
        Assert.Equal(["10.0.0.1:2379", "etcd-b.example:2379", "[::1]:2379"], location.Members);
        Assert.Equal(("cluster-abc", "/e/ca.crt", "/e/client a.crt", "/e/client.key"), (location.Name, location.Ca, location.Certificate, location.Key));
    }

    [Theory]
    [InlineData("http://10.0.0.1:2379/cluster-abc", "never over plain HTTP")]
    [InlineData("https://10.0.0.1:2379/cluster-abc", "only over TLS with client certificates")]
    [InlineData("etcd://10.0.0.1:2379/cluster-abc", "ca is missing; etcd is used only over TLS with client certificates")]
    [InlineData("etcd://10.0.0.1:2379/cluster-abc?ca=/a&cert=/b", "key is missing")]
    [InlineData("etcd://10.0.0.1:2379/cluster-abc?ca=/a&cert=/b&key=c", "key must be the whole path of a file, not 'c'")]
    [InlineData("etcd://10.0.0.1:2379/cluster-abc?ca=/a&ca=/b&cert=/b&key=/c", "ca occurs twice")]
    [InlineData("etcd://10.0.0.1:2379/cluster-abc?user=root", "'user' is not known")]
    [InlineData("etcd://10.0.0.1:2379" + Files, "the name behind the addresses")]
    [InlineData("etcd://10.0.0.1:2379/a/b" + Files, "the name behind the addresses")]
    [InlineData("etcd://10.0.0.1/cluster-abc" + Files, "'10.0.0.1' is not HOST:PORT")]
    [InlineData("etcd://10.0.0.1:2379,/cluster-abc" + Files, "'' is not HOST:PORT")]
    [InlineData("etcd://http://10.0.0.1:2379/cluster-abc" + Files, "the name behind the addresses")]
    public void Parse_refuses_other_forms_with_the_reason_and_the_right_form(string location, string reason)
    {
        Assert.True(new EtcdStoreKind().Handles(location));
        var refusal = Assert.Throws<StoreException>(() => EtcdLocation.Parse(location));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Contains("etcd://HOST:2379,HOST:2379,HOST:2379/NAME?ca=FILE&cert=FILE&key=FILE", refusal.Message, StringComparison.Ordinal);
    }
}
