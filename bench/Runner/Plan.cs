namespace Strongroom.Bench;

/// <summary>One measurement.</summary>
/// <param name="Name">Name of the work in the load generator.</param>
/// <param name="Threads">Number of client threads.</param>
/// <param name="Size">Bytes per call, if the work has a size.</param>
/// <param name="Keys">Number of objects on the token, if it matters.</param>
/// <param name="OnSoftHsm">Whether SoftHSM2 is measured too.</param>
/// <param name="Pause">How long each thread waits after each call.</param>
/// <param name="Programs">Number of processes, each with <paramref name="Threads"/> threads.</param>
internal sealed record Work(string Name, int Threads, int Size = 0, int Keys = 0, bool OnSoftHsm = true, TimeSpan Pause = default, int Programs = 1)
{
    /// <summary>P-256 signatures through OpenSSL's provider.</summary>
    public const string ByProvider = "p256-sign-provider";

    /// <summary>P-256 signatures through the JCE provider.</summary>
    public const string ByJce = "p256-sign-jce";

    /// <summary>The same work through PKCS#11, for comparison. Null unless this is the work of a provider.</summary>
    public Work? Direct => Name is ByProvider or ByJce ? new Work("p256-sign", Threads) : null;

    /// <summary>The name in tables.</summary>
    public string Title =>
        this switch
        {
            { Size: >= 1024 } => $"{Name} {Size >> 10} KiB",
            { Size: > 0 } => $"{Name} {Size} B",
            { Programs: > 1 } => $"{Name}, {Programs} programs",
            _ => Name,
        };
}

/// <summary>The measurements, with their duration and number of rounds.</summary>
/// <param name="Populations">Numbers of keys in the clusters for measuring searches.</param>
internal sealed record Plan(int Rounds, double Seconds, IReadOnlyList<Work> Works, IReadOnlyList<int> Populations)
{
    private static readonly int[] Threads = [1, 4, 16, 64];
    private static readonly Work Creation = new("create-key", 64, OnSoftHsm: false);

    public static Plan Full { get; } = new(5, 1.5, [.. Signatures(), .. Providers(), .. Data([16, 1024, 16384]), Creation], [1_000, 100_000]);

    /// <summary>Like <see cref="Full"/>, and a cluster with a million keys, which takes some more minutes.</summary>
    public static Plan Million { get; } = Full with { Populations = [.. Full.Populations, 1_000_000] };

    public static Plan Quick { get; } = new(1, 1.5, [.. Signatures(), .. Providers(), .. Data([1024, 16384]), Creation], [1_000, 10_000]);

    private static IEnumerable<Work> Signatures() => from name in new[] { "p256-sign", "rsa2048-sign" } from threads in Threads select new Work(name, threads);

    private static IEnumerable<Work> Providers() =>
        from name in new[] { Work.ByProvider, Work.ByJce }
        from threads in new[] { 1, 16, 64 }
        select new Work(name, threads, OnSoftHsm: false);

    private static IEnumerable<Work> Data(int[] sizes) =>
        from size in sizes
        from work in new[] { new Work("echo", 16, size, OnSoftHsm: false), new Work("aes-gcm", 16, size) }
        select work;
}
