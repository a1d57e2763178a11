using System.Net;
using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class FollowedClusterTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly ClientLog _log = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Learned => _folder["client/learned.json"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("755", "644")]
    [InlineData("775", "644")]
    [InlineData("2775", "664")]
    [InlineData("777", "646")]
    [InlineData("1777", "644")]
    public void Learned_facts_are_stored_for_other_programs(string folderMode, string fileMode)
    {
        Directory.CreateDirectory(_folder["client"]).UnixFileMode = (UnixFileMode)Convert.ToInt32(folderMode, 8);
        var cluster = Configure(Key('a'));

        cluster.Learn(Facts('c', 'd', 9), _log);
        Assert.False(File.Exists(Learned));
        cluster.Learn(Facts('a', 'b', 2), _log);
        cluster.Learn(Facts('b', 'c', 3), _log);

        Assert.Equal(("b c 3", "b c 3"), (Show(cluster), Show(Configure(Key('a'), "other.json"))));
        Assert.Equal(Learned, Assert.Single(Directory.GetFiles(_folder["client"])));
        Assert.Equal(fileMode, Convert.ToString((int)File.GetUnixFileMode(Learned), 8));
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void Configuration_applies_when_it_has_a_new_key_or_the_learned_file_is_not_usable()
    {
        Directory.CreateDirectory(_folder["client"]);
        var cluster = Configure(Key('a'));
        cluster.Learn(Facts('a', 'b', 2), _log);
        var stored = File.ReadAllText(Learned);

        File.WriteAllText(_folder["configuration.json"], "{");
        Assert.Equal("a b 2", Show(cluster));
        Assert.Equal("a b 7", Show(Configure(Key('a'), port: 7)));
        Assert.Equal("e  1", Show(Configure(Key('e'))));
        foreach (var unusable in new[] { stored.Replace("\"format\":1", "\"format\":2", StringComparison.Ordinal), "{", "[]" })
        {
            File.WriteAllText(Learned, unusable);
            Assert.Equal("a  1", Show(Configure(Key('a'))));
        }
    }

    [Fact]
    public void Facts_that_cannot_be_stored_apply_only_to_this_process()
    {
        Configure(Key('a')).Learn(Facts('a', 'b', 2), _log);

        Assert.Equal(("a b 2", "a  1"), (Show(Configure(Key('a'))), Show(Configure(Key('a'), "other.json"))));
        Assert.StartsWith($"Cannot store the cluster's new keys or addresses in {Learned}: ", Assert.Single(_log.Lines), StringComparison.Ordinal);
        Assert.Equal("e  1", Show(Configure(Key('e'))));
    }

    [Fact]
    public void Cluster_is_followed_only_with_a_key_and_a_learned_file()
    {
        string[] members = ["\"learned_file\": \"file\"", $"\"cluster_key_sha256\": \"{Key('a')}\", \"learned_file\": \"\""];
        foreach (var member in members)
        {
            File.WriteAllText(_folder["plain.json"], $$"""{"clusters": [{"cluster_id": "c", {{member}}, "hsms": [{"address": "127.0.0.1"}]}]}""");
            Assert.Null(FollowedCluster.Find(_folder["plain.json"], "c"));
        }
    }

    [Fact]
    public async Task Announcement_is_learned_only_from_an_HSM_that_holds_a_trusted_key()
    {
        Directory.CreateDirectory(_folder["client"]);
        using var lone = new LoneHsm();
        var hsm = lone.Hsm;
        hsm.Listed = [hsm];
        var stale = Configure(Key('e'), port: hsm.EndPoint.Port).Trust;
        var cluster = Configure(hsm.KeySha256, port: hsm.EndPoint.Port);
        var options = lone.Options with { Trust = stale, FollowCluster = true };
        hsm.On<GetClusterTrustRequest, GetClusterTrustReply>(_ => new(hsm.KeySha256, Key('b'), "", [hsm.Place]));
        await Waiting.UntilAsync(async () =>
        {
            await using var client = new HsmClient(options);
            await FakeCluster.EchoAsync(client);
            return cluster.Read().NextKey == Key('b');
        });

        using var connector = new Connector(options with { Logger = _log });
        await using var open = await connector.OpenAsync(new(hsm.EndPoint), Waiting.Limit, Cancel);
        foreach (var (claimed, cause) in new[] { ('c', "names an unknown key"), ('b', "its key has the SHA-256") })
        {
            _log.Lines.Clear();
            hsm.On<GetClusterTrustRequest, GetClusterTrustReply>(_ => new(Key(claimed), "", "", [hsm.Place]));

            // On a busy machine, the question can take too long.
            await Waiting.UntilAsync(async () => await Record.ExceptionAsync(() => Following.LearnAsync(connector, open)) is null);

            Assert.Contains(cause, Assert.Single(_log.Beginning("Cannot follow")), StringComparison.Ordinal);
            Assert.Equal(hsm.KeySha256, cluster.Read().Key);
        }
    }

    private static string Key(char digit) => new(digit, 64);

    private static ClusterFacts Facts(char key, char nextKey, int port) => new(Key(key), Key(nextKey), [new DnsEndPoint("127.0.0.1", port)]);

    private static string Show(FollowedCluster cluster)
    {
        var facts = cluster.Read();
        return $"{facts.Key[0]} {facts.NextKey?[0]} {Assert.Single(facts.Hsms).Port}";
    }

    // The cluster of a file with another name knows only what is stored, like another process.
    private FollowedCluster Configure(string key, string name = "configuration.json", int port = 1)
    {
        File.WriteAllText(
            _folder[name],
            $$"""
            {"clusters": [{"cluster_id": "c", "cluster_key_sha256": "{{key}}", "learned_file": "{{Learned}}",
              "hsms": [{"address": "127.0.0.1", "port": {{port}} }]}]}
            """
        );
        return FollowedCluster.Find(_folder[name], "c")!;
    }
}
