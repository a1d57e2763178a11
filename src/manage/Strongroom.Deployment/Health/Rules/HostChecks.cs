using System.Globalization;
using System.Runtime.InteropServices;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Checks whether a machine has what HSMs need.</summary>
internal static unsafe partial class HostChecks
{
    // Each HSM locks this much memory for its keys (SecretArena).
    private const long LockedMemory = 4 << 20;
    private const int NotSynchronised = 5; // TIME_ERROR, adjtimex(2)
    private static readonly (string Name, string Remedy, string For)[] Programs =
    [
        ("openssl", "apt-get install openssl", "to act as your CA"),
        ("pkcs11-tool", "apt-get install opensc", "for quickstart's first signature"),
        ("aws", "apt-get install awscli, or on Ubuntu 24.04: snap install aws-cli --classic", "for the KMS and CloudHSM APIs"),
    ];

    /// <param name="isRunning">Whether the HSMs already run. If so, a failed check is only advice.</param>
    public static IEnumerable<Finding> Run(Layout layout, string searchPath, bool isRunning)
    {
        var failureKind = isRunning ? FindingKind.HostAdvice : FindingKind.HostUnfit;
        var memory = Environment.IsPrivilegedProcess ? Finding.Passed("root may lock memory") : CheckLockedMemory(ThisHost.ReadLimits(), failureKind);
        var programs = ThisHost.IsImage ? [] : Programs.Select(program => CheckInstalled(program, searchPath));
        return [memory, CheckPorts(layout, failureKind), CheckClock(), .. programs];
    }

    private static Finding CheckInstalled((string Name, string Remedy, string For) program, string searchPath) =>
        ThisHost.HasProgram(program.Name, searchPath)
            ? Finding.Passed($"{program.Name} is installed")
            : new(FindingKind.HostAdvice, program.Name, $"{program.Name} is not installed; it is needed {program.For}", program.Remedy);

    /// <summary>Checks the hard limit for locked memory in the lines of /proc/PID/limits. An HSM raises its soft limit to that.</summary>
    internal static Finding CheckLockedMemory(string[] limits, FindingKind unfit)
    {
        var row = limits.First(line => line.StartsWith("Max locked memory", StringComparison.Ordinal));
        const int NameWidth = 26; // The soft and the hard limit follow the name.
        var hardLimit = row[NameWidth..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
        if (hardLimit == "unlimited" || long.Parse(hardLimit, CultureInfo.InvariantCulture) >= LockedMemory)
        {
            return Finding.Passed($"an HSM may lock its keys in memory (limit: {hardLimit} bytes)");
        }

        return new Finding(
            unfit,
            "memory",
            $"only {hardLimit} bytes of memory may be locked; an HSM needs {LockedMemory}",
            "ulimit -l unlimited, or LimitMEMLOCK=infinity in the service's unit, or --ulimit memlock=-1 for a container"
        );
    }

    private static Finding CheckPorts(Layout layout, FindingKind failureKind)
    {
        try
        {
            var usedAddresses = DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Address).OfType<string>().ToHashSet();
            HsmAddress.Choose(usedAddresses); // throws if no address has free ports
            return Finding.Passed($"ports {HsmAddress.Port} and {HsmAddress.MetricsPort} are free for another HSM");
        }
        catch (RefusalException refusal)
        {
            return new Finding(
                failureKind,
                "ports",
                refusal.Message,
                "Stop the program that listens on these ports of all addresses (ss -ltnp), or bind it to one."
            );
        }
    }

    // The clock decides when tokens, tickets and signatures of requests expire.
    private static Finding CheckClock()
    {
        // struct timex needs 208 bytes. If it is all zeros, adjtimex changes nothing and only returns the state.
        const int BufferLongs = 64;
        var timex = stackalloc long[BufferLongs];
        new Span<long>(timex, BufferLongs).Clear();
        return adjtimex(timex) == NotSynchronised
            ? new Finding(
                FindingKind.HostAdvice,
                "clock",
                "this machine's clock is not synchronized; AWS's clients are refused once it is 5 minutes off",
                ThisHost.IsImage ? "Run an NTP client on the machine that runs this container." : "apt-get install systemd-timesyncd, or another NTP client"
            )
            : Finding.Passed("the clock is set by NTP");
    }

    [LibraryImport("libc")]
    private static partial int adjtimex(void* state);
}
