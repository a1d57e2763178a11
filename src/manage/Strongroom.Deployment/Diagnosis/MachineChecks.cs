using System.Globalization;
using System.Runtime.InteropServices;
using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Diagnosis;

/// <summary>Checks whether a machine has what HSMs need.</summary>
internal static unsafe partial class MachineChecks
{
    // Each HSM locks this much memory for its keys (SecretArena).
    private const long LockedMemory = 4 << 20;
    private const long LittleRoom = 1L << 30;
    private const long NoRoom = 50L << 20;
    private const int NotSynchronised = 5; // TIME_ERROR, adjtimex(2)
    private static readonly (string Program, string Package, string For)[] Programs =
    [
        ("openssl", "openssl", "to act as your CA"),
        ("pkcs11-tool", "opensc", "for quickstart's first signature"),
        ("aws", "awscli", "for the KMS and CloudHSM APIs"),
    ];

    public static IEnumerable<DoctorFinding> Run(Layout layout, string searchPath) =>
        [
            Environment.IsPrivilegedProcess ? new DoctorFinding("root may lock memory") : Memory(File.ReadAllLines("/proc/self/limits")),
            Addresses(layout),
            Clock(),
            Room(layout),
            Owner(layout),
            .. Programs.Select(program =>
                IsInstalled(program.Program, searchPath)
                    ? new DoctorFinding($"{program.Program} is installed")
                    : new DoctorFinding($"{program.Program} is not installed; it is needed {program.For}", $"apt-get install {program.Package}")
            ),
        ];

    /// <summary>Checks the limit for locked memory, in the lines of /proc/PID/limits.</summary>
    internal static DoctorFinding Memory(string[] limits)
    {
        var soft = limits.First(line => line.StartsWith("Max locked memory", StringComparison.Ordinal))[26..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[
            0
        ];
        return soft == "unlimited" || long.Parse(soft, CultureInfo.InvariantCulture) >= LockedMemory
            ? new DoctorFinding($"an HSM may lock its keys in memory (limit: {soft} bytes)")
            : new DoctorFinding(
                $"only {soft} bytes of memory may be locked; an HSM needs {LockedMemory}",
                "ulimit -l unlimited, or LimitMEMLOCK=infinity in the service's unit, or --ulimit memlock=-1 for a container",
                IsFault: true
            );
    }

    private static DoctorFinding Addresses(Layout layout)
    {
        try
        {
            HsmAddress.Choose(DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Address).OfType<string>().ToHashSet());
            return new DoctorFinding($"ports {HsmAddress.Port} and {HsmAddress.MetricsPort} are free for another HSM");
        }
        catch (DeploymentException refusal)
        {
            return new DoctorFinding(
                refusal.Message,
                "Stop the program that listens on these ports of all addresses (ss -ltnp), or bind it to one.",
                IsFault: true
            );
        }
    }

    // The clock decides when tokens, tickets and signatures of requests expire.
    private static DoctorFinding Clock()
    {
        var state = stackalloc long[64]; // struct timex has 208 bytes; with zeros, adjtimex only returns the state
        new Span<long>(state, 64).Clear();
        return adjtimex(state) == NotSynchronised
            ? new DoctorFinding(
                "this machine's clock is not synchronized; AWS's clients are refused once it is 5 minutes off",
                "apt-get install systemd-timesyncd, or another NTP client"
            )
            : new DoctorFinding("the clock is set by NTP");
    }

    private static DoctorFinding Room(Layout layout)
    {
        var folder = layout.Root;
        while (!Directory.Exists(folder))
        {
            folder = Path.GetDirectoryName(folder)!;
        }

        var free = new DriveInfo(folder).AvailableFreeSpace;
        var text = string.Create(CultureInfo.InvariantCulture, $"{free >> 20} MiB are free on the disk of {layout.Root}");
        return free >= LittleRoom
            ? new DoctorFinding(text)
            : new DoctorFinding(
                text,
                "Free some disk space. Without it no key can be created, and once the audit log is full no key can be used.",
                IsFault: free < NoRoom
            );
    }

    private static DoctorFinding Owner(Layout layout)
    {
        if (!File.Exists(layout.DeploymentFile))
        {
            return new DoctorFinding($"there is no deployment in {layout.Root} yet");
        }

        try
        {
            using var file = File.OpenHandle(layout.DeploymentFile, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            return new DoctorFinding($"{layout.Root} can be read and written");
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            return new DoctorFinding(
                $"this user can't change {layout.Root}: {error.Message}",
                "Run strongroom as the user who owns it, e.g. runuser -u strongroom -- strongroom …",
                IsFault: true
            );
        }
    }

    private static bool IsInstalled(string program, string searchPath) =>
        searchPath.Split(':').Any(folder => folder.Length > 0 && File.Exists(Path.Combine(folder, program)));

    [LibraryImport("libc")]
    private static partial int adjtimex(void* state);
}
