namespace Strongroom.Store.Etcd;

/// <summary>A store in etcd. Its location has the form of <see cref="EtcdLocation"/>.</summary>
/// <param name="membersFile">The file that stores the current members of etcd, because those in the location may have been replaced. Null: no file.</param>
/// <param name="gateSocket">The socket of a <see cref="Gate.EtcdGate"/>. Null: this process connects to etcd by itself.</param>
public sealed class EtcdStoreKind(string? membersFile = null, string? gateSocket = null) : IStoreKind
{
    private readonly EtcdStoreOptions _options = new() { MembersFile = membersFile };

    /// <summary>Replaces etcd in tests that run several machines in one process. Otherwise null.</summary>
    internal static IStoreKind? Simulated { get; set; }

    /// <summary>Also accepts http:// and https:// addresses. Opening them fails with a message that shows the correct form.</summary>
    public bool Handles(string location) =>
        Array.Exists([EtcdLocation.Scheme, "http://", "https://"], scheme => location.StartsWith(scheme, StringComparison.Ordinal));

    public async ValueTask<bool> ExistsAsync(string location, CancellationToken cancel) =>
        Simulated is { } kind ? await kind.ExistsAsync(location, cancel) : await EtcdStore.ExistsAsync(Parse(location), _options, cancel);

    public string? Folder(string location) => null;

    public string DescribeRemoval(string location) => $"etcdctl del --prefix {EtcdLocation.Parse(location).Name}/, see docs/operate/etcd.md";

    public async ValueTask CreateAsync(string location, CancellationToken cancel) =>
        await (Simulated?.CreateAsync(location, cancel).AsTask() ?? EtcdStore.CreateAsync(Parse(location), _options, cancel));

    public async ValueTask<IStore> OpenAsync(string location, CancellationToken cancel) =>
        Simulated is { } kind ? await kind.OpenAsync(location, cancel) : await EtcdStore.OpenAsync(Parse(location), _options, cancel);

    private EtcdLocation Parse(string location) => EtcdLocation.Parse(location) with { GateSocket = gateSocket };
}
