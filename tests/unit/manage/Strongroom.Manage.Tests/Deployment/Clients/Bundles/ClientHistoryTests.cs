using Strongroom.Client;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using static Strongroom.Manage.Tests.Deployment.Clients.Bundles.TrustedCasTests;

namespace Strongroom.Manage.Tests.Deployment.Clients.Bundles;

/// <summary>The client has installed the first bundle, and later the second one.</summary>
public sealed class ClientHistoryTests : IDisposable
{
    private static readonly Bundle First = new(1, "cluster-aaaaaaaaaaa", Key('a'), Pem("a"), ["192.0.2.1:2223"])
    {
        Endpoint = "https://first.example",
        EndpointCa = Pem("a"),
    };

    private static readonly Bundle Second = First with
    {
        ClusterKey = Key('b'),
        Hsms = ["192.0.2.2:2223"],
        Endpoint = "https://second.example",
        EndpointCa = Pem("b"),
    };

    private static readonly Bundle Installed = ClientHistory.WithFormerValues(Second, First, First, mayBeDrill: false);

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData('a', 'c')]
    [InlineData('A', 'c')]
    [InlineData('b', 'c')]
    [InlineData('d', 'd')]
    public void Earlier_key_is_replaced_by_the_learned_one_but_an_unknown_key_stays(char given, char used)
    {
        var known = ClientHistory.Apply(First with { ClusterKey = Key(given) }, Installed, Learn('c', null));
        Assert.Equal(Key(used), known.ClusterKey);
    }

    [Theory]
    [InlineData('b', 'e', 'e')]
    [InlineData('b', null, 'd')]
    [InlineData('c', null, null)]
    public void Next_key_of_the_bundle_counts_only_while_its_key_is_current(char key, char? next, char? used)
    {
        var known = ClientHistory.Apply(Second with { NextClusterKey = Key('d') }, Installed, Learn(key, next));
        Assert.Equal(used is { } letter ? Key(letter) : null, known.NextClusterKey);
    }

    [Theory]
    [InlineData("192.0.2.1:2223", "192.0.2.3:2223 192.0.2.1:2223")]
    [InlineData("192.0.2.2:2223", "192.0.2.3:2223 192.0.2.2:2223")]
    [InlineData("192.0.2.9:2223", "192.0.2.9:2223")]
    public void Learned_addresses_come_first_unless_the_bundle_is_of_another_site(string given, string used)
    {
        var known = ClientHistory.Apply(First with { Hsms = [given] }, Installed, Learn('b', null));
        Assert.Equal(used, string.Join(' ', known.Hsms));
    }

    [Theory]
    [InlineData("https://first.example", "a", "https://second.example", "b")]
    [InlineData("https://first.example", "Ax", "https://second.example", "b")]
    [InlineData("https://third.example", "x", "https://third.example", "x")]
    [InlineData(null, "a", null, "a")]
    public void Earlier_endpoint_and_CA_do_not_return(string? url, string ca, string? usedUrl, string usedCa)
    {
        var known = ClientHistory.Apply(First with { Endpoint = url, EndpointCa = Pem(ca) }, Installed, null);
        Assert.Equal(usedUrl, known.Endpoint);
        Assert.Equal(Pem(usedCa), known.EndpointCa);
    }

    [Fact]
    public void Bundle_is_used_as_it_is_on_a_new_client() => Assert.Equal(First, ClientHistory.Apply(First, null, Learn('c', 'd')));

    [Fact]
    public void Record_adds_replaced_values_to_the_earlier_ones_and_omits_the_present_ones()
    {
        var third = Second with { ClusterKey = Key('c'), Hsms = ["192.0.2.3:2223"], Endpoint = First.Endpoint };

        var record = ClientHistory.WithFormerValues(third, Second, Installed, mayBeDrill: false);

        Assert.Equal([Key('a'), Key('b')], record.FormerClusterKeys!);
        Assert.Equal("https://second.example", Assert.Single(record.FormerEndpoints!));
        Assert.Equal(Pem("a"), Assert.Single(record.FormerEndpointCas!));
        Assert.Equal("192.0.2.2:2223 192.0.2.1:2223", string.Join(' ', record.FormerHsms!));
        Assert.Null(ClientHistory.WithFormerValues(third, Second, Installed, mayBeDrill: true).FormerHsms);
    }

    [Fact]
    public void Record_keeps_the_values_of_both_the_installed_and_the_given_bundle()
    {
        var third = Second with { ClusterKey = Key('c') };

        var updated = ClientHistory.WithFormerValues(third, First, Second, mayBeDrill: false);
        var ofNewClient = ClientHistory.WithFormerValues(third, First, null, mayBeDrill: false);

        Assert.Equal([Key('b'), Key('a')], updated.FormerClusterKeys!);
        Assert.Equal(Key('a'), Assert.Single(ofNewClient.FormerClusterKeys!));
        Assert.Equal("192.0.2.1:2223", Assert.Single(ofNewClient.FormerHsms!));
    }

    [Fact]
    public void Earlier_bundle_does_not_remove_an_added_CA()
    {
        var installed = ClientHistory.WithFormerValues(First with { EndpointCa = Pem("ab") }, First, First, mayBeDrill: false);

        Assert.Equal(Pem("ab"), ClientHistory.Apply(First, installed, null).EndpointCa);
    }

    [Fact]
    public void Earlier_endpoint_returns_when_the_client_has_none()
    {
        var withoutEndpoint = First with { Endpoint = null, EndpointCa = null };
        var installed = ClientHistory.WithFormerValues(withoutEndpoint, First, First, mayBeDrill: false);

        Assert.Equal(First, ClientHistory.Apply(First, installed, null));
    }

    [Fact]
    public void Next_key_of_the_bundle_stays_when_its_key_is_in_upper_case()
    {
        var given = Second with { ClusterKey = Key('B'), NextClusterKey = Key('d') };

        Assert.Equal(Key('d'), ClientHistory.Apply(given, Installed, Learn('b', null)).NextClusterKey);
    }

    private static string Key(char digit) => new(digit, 64);

    private ClusterFacts Learn(char key, char? next)
    {
        var layout = new Layout(_folder.Path);
        var client = new ClientFolder(layout);
        client.Create();
        client.WriteAuthority(First.ClusterCa);
        ClientConfiguration.Cluster cluster = new(First.Cluster, "hsm1", client.AuthorityFile, Key(key), [new("192.0.2.3", 2223)])
        {
            NextClusterKeySha256 = next is { } letter ? Key(letter) : null,
            LearnedFile = client.LearnedFile,
        };
        new ClientConfiguration([cluster], new(_folder["pkcs11.log"], "info")).Write(layout);
        client.ResetLearned(First.Cluster);
        return Assert.IsType<ClusterFacts>(client.ReadFacts(First.Cluster));
    }
}
