using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Identity;

/// <summary>A client whose configuration has a learned file. native/tests/follow_test.c tests the PKCS#11 library.</summary>
[SystemTest(Needs.Processes)]
public sealed class FollowingTests(TestHsm hsm) : IClassFixture<TestHsm>, IDisposable
{
    private readonly TestFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Configuration => _folder.File("configuration.json");

    private string Learned => _folder.File("learned.json");

    private ClusterFacts Facts => FollowedCluster.Find(Configuration, TestHsm.Cluster)!.Read();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"format":1,"configured":{},"learned":7}""")]
    public async Task Announced_key_replaces_the_present_one(string? damagedFile)
    {
        Configure(hsm.KeySha256, Learned);
        if (damagedFile is not null)
        {
            await File.WriteAllTextAsync(Learned, damagedFile, Cancel);
        }

        await AnnounceAsync();
        await UseAsync();
        await hsm.ExchangeKeyAsync();
        await UseAsync();

        Assert.Equal(hsm.KeySha256, Facts.Key);
        Assert.Null(Facts.NextKey);
    }

    [Fact]
    public async Task Client_that_has_missed_the_announcement_is_stale_until_it_is_configured_again()
    {
        var running = Configure(hsm.KeySha256, Learned);
        await UseAsync(running);
        Assert.False(File.Exists(Learned));
        await hsm.ExchangeKeyAsync();

        var refusal = await Assert.ThrowsAsync<HsmNotTrustedException>(() => UseAsync(running));
        Assert.Contains("bundle is stale", refusal.Message, StringComparison.Ordinal);

        Configure(hsm.KeySha256, Learned);
        await UseAsync(running);
    }

    [Fact]
    public async Task Running_program_learns_when_it_reconnects()
    {
        // This ends an announcement that another test may have left.
        await hsm.ExchangeKeyAsync();
        await using var client = new HsmClient(Configure(hsm.KeySha256, Learned));
        await client.GetClusterInfoAsync(Cancel);
        Assert.Null(Facts.NextKey);
        await AnnounceAsync();

        foreach (var connection in client.Connections.ToArray())
        {
            connection.Retire();
        }

        await client.GetClusterInfoAsync(Cancel);

        Assert.NotNull(Facts.NextKey);
        await hsm.ExchangeKeyAsync();
        await UseAsync();
    }

    [Fact]
    public async Task New_configured_key_ends_what_was_learned()
    {
        var running = Configure(hsm.KeySha256, Learned);
        await AnnounceAsync();
        await UseAsync(running);

        Configure(new string('0', 64), Learned);

        await Assert.ThrowsAsync<HsmNotTrustedException>(() => UseAsync(running));
        await hsm.ExchangeKeyAsync();
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => UseAsync(running));
    }

    [Theory]
    [InlineData("755", "644")]
    [InlineData("775", "644")]
    [InlineData("2775", "664")]
    [InlineData("1777", "644")]
    public async Task Stored_file_is_writable_for_the_group_that_it_inherits(string folderMode, string fileMode)
    {
        var folder = Directory.CreateDirectory(_folder.File("client"));
        folder.UnixFileMode = (UnixFileMode)Convert.ToInt32(folderMode, 8);
        var learned = Path.Combine(folder.FullName, "learned.json");
        Configure(hsm.KeySha256, learned);
        await AnnounceAsync();

        await UseAsync();
        await hsm.ExchangeKeyAsync();

        Assert.Equal(fileMode, Convert.ToString((int)File.GetUnixFileMode(learned), 8));
    }

    [Fact]
    public async Task Program_that_cannot_write_follows_until_it_ends()
    {
        var running = Configure(hsm.KeySha256, _folder.File("missing/learned.json"));
        await AnnounceAsync();
        await UseAsync(running);
        await hsm.ExchangeKeyAsync();

        await UseAsync(running);
        await UseAsync();

        // A copy has only what is stored, like another process.
        var copy = _folder.File("copy.json");
        File.Copy(Configuration, copy);
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => UseAsync(HsmClientOptions.FromFile(copy)));

        Configure(new string('0', 64), _folder.File("missing/learned.json"));
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => UseAsync());
    }

    private HsmClientOptions Configure(string key, string learned)
    {
        using var former = new TestAuthority("a former CA");
        var authority = _folder.File("ca.crt");
        File.WriteAllText(authority, former.Pem);
        File.WriteAllText(
            Configuration,
            $$"""
            {"clusters": [{"cluster_id": "{{TestHsm.Cluster}}", "ca_file": "{{authority}}", "cluster_key_sha256": "{{key}}",
              "learned_file": "{{learned}}", "hsms": [{"address": "{{hsm.EndPoint.Address}}"}]}]}
            """
        );
        return HsmClientOptions.FromFile(Configuration);
    }

    private async Task AnnounceAsync()
    {
        await using var admin = new HsmClient(hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        await admin.CallAsync<RequestNextKeyRequest, RequestNextKeyReply>(new(), Cancel);
    }

    private async Task UseAsync(HsmClientOptions? running = null)
    {
        await using var client = new HsmClient(running ?? HsmClientOptions.FromFile(Configuration));
        await client.GetClusterInfoAsync(Cancel);
    }
}
