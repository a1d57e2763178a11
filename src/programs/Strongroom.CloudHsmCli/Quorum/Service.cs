namespace Strongroom.CloudHsmCli.Quorum;

/// <summary>A quorum service, with its names in commands and token files.</summary>
/// <param name="Name">The name on the command line and in answers.</param>
/// <param name="InFile">The name in token files.</param>
internal sealed record Service(string Name, string InFile, QuorumService Number)
{
    /// <summary>The service for registering a user's public key. It needs no approvals.</summary>
    public const string Registration = "registration";

    public static IReadOnlyList<Service> All { get; } =
    [
        new("user", "user-management", QuorumService.User),
        new("quorum", "quorum-management", QuorumService.Quorum),
        new("cluster", "cluster-management", QuorumService.Cluster),
        new("key-usage", "key-usage", QuorumService.KeyUsage),
        new("key-management", "key-management", QuorumService.KeyManagement),
    ];

    public static IEnumerable<Service> OfAdmins => All.Where(service => !service.AppliesToOneKey);

    public bool AppliesToOneKey => Number is QuorumService.KeyUsage or QuorumService.KeyManagement;

    public static Service Named(string name) =>
        All.FirstOrDefault(service => service.Name == name) ?? throw new CommandRefusedException($"There is no service {name}");

    public static string NameOf(ulong number) => All.FirstOrDefault(service => (ulong)service.Number == number)?.Name ?? $"service-{number}";
}
