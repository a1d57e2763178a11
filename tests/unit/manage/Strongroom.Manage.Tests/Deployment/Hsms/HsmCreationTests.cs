using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class HsmCreationTests : IDisposable
{
    private static readonly DeployedCluster Cluster = new(ClusterId.New().Value, "FIPS", default);
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    [Fact]
    public async Task New_HSM_is_unsealed_as_the_others_of_its_cluster()
    {
        Assert.Equal("file", (await CreateAsync(null)).RootOfTrust);
        Assert.Equal("passphrase", (await CreateAsync("passphrase")).RootOfTrust);
        Assert.Equal("passphrase", (await CreateAsync(null)).RootOfTrust);
        Assert.Equal("file", (await CreateAsync("file")).RootOfTrust);
    }

    [Fact]
    public async Task Failed_creation_leaves_nothing()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => CreateAsync(null, _ => throw new InvalidOperationException()));
        await Assert.ThrowsAsync<OperationCanceledException>(() => CreateAsync(null, _ => throw new OperationCanceledException()));

        Assert.Empty(Directory.GetDirectories(Layout.Hsms));
        Assert.Empty(DeploymentFile.Read(Layout).Hsms);
    }

    [Fact]
    public async Task Next_creation_removes_the_remains_of_killed_creations()
    {
        var (made, killedEarly, killedLate) = (HsmId.Parse((await CreateAsync(null)).Hsm), "", "");
        await Assert.ThrowsAsync<InvalidOperationException>(() => CreateAsync(null, draft =>
            {
                // The folder as it was when its command was killed: before or after it was moved to its place.
                (killedEarly, killedLate) = (Path.Combine(Layout.Hsms, "hsm-abcdefghijk.abcdefghijk"), Layout.Hsm(HsmId.New()));
                Directory.CreateDirectory(killedEarly);
                Directory.CreateDirectory(killedLate);
                foreach (var file in Directory.GetFiles(draft))
                {
                    File.Copy(file, Path.Combine(killedLate, Path.GetFileName(file)));
                    File.Copy(file, Path.Combine(Layout.Hsm(made), Path.GetFileName(file)));
                }

                throw new InvalidOperationException();
            }));
        Assert.True(Directory.Exists(killedEarly) && Directory.Exists(killedLate));
        var unknown = Directory.CreateDirectory(Layout.Hsm(HsmId.New())).FullName; // nobody knows whose keys it has

        var next = await CreateAsync(null);

        Assert.Equal(new HashSet<string> { unknown, Layout.Hsm(made), Layout.Hsm(HsmId.Parse(next.Hsm)) }, [.. Directory.GetDirectories(Layout.Hsms)]);
        Assert.Empty(Directory.GetFiles(Layout.Hsm(made)));
        Assert.True(Directory.Exists(Layout.Cluster(Cluster.Id)));
    }

    public void Dispose() => _folder.Dispose();

    private Task<HsmRecord> CreateAsync(string? rootOfTrust, Action<string>? make = null) =>
        new HsmCreation(Layout, new FakeCommands(make)).RunAsync(Cluster, new NewHsm(rootOfTrust, "a", Layout.Ceremony), CancellationToken.None);

    private sealed class FakeCommands(Action<string>? make) : IHsmCommands
    {
        public SecretSource Source => SecretSource.None;

        public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
        {
            make?.Invoke(arguments[arguments.ToList().IndexOf("--state") + 1]);
            return Task.FromResult(true);
        }
    }
}
