using System.Collections;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

namespace Strongroom.HsmHost.Hardening;

/// <summary>
/// Protects the process from other programs of the same user, before it contains any secret. Some ways into a .NET process can't be closed
/// later: environment variables control the diagnostic socket, start-up hooks and preloaded libraries. So the process accepts only an
/// environment that the launcher has created. Afterwards it lets the kernel block the other ways: core dumps, ptrace and /proc/PID/mem.
/// </summary>
public static partial class ClosedStart
{
    private const int SetDumpable = 4; // PR_SET_DUMPABLE, prctl(2).
    private const int Core = 4; // RLIMIT_CORE, getrlimit(2).
    private const string RuntimeVariable = "DOTNET_ROOT";

    // The variables that the launcher can set. If a value is given here, the variable must have it. All other variables are refused,
    // because a list of dangerous variables would never be complete.
    private static readonly Dictionary<string, string?> Allowed = new()
    {
        ["PATH"] = null,
        ["HOME"] = null,
        ["LANG"] = "C",
        [FreedMemory.Tunables] = FreedMemory.WithoutThreadCaches,
        [RuntimeVariable] = null,
        ["DOTNET_EnableDiagnostics"] = "0",
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_TieredPGO"] = "1",
    };

    /// <summary>The folder of the .NET runtime, if the environment names one. Null for a program that is compiled ahead of time, which loads none.</summary>
    public static string? Runtime =>
        File.Exists(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "System.Private.CoreLib.dll"))
            ? Environment.GetEnvironmentVariable(RuntimeVariable)
            : null;

    /// <summary>Returns the environment that the launcher passes on.</summary>
    public static IReadOnlyDictionary<string, string> CleanEnvironment()
    {
        var clean = new Dictionary<string, string>();
        foreach (var (name, requiredValue) in Allowed)
        {
            var inherited = name == RuntimeVariable ? Runtime : Environment.GetEnvironmentVariable(name);
            if ((requiredValue ?? inherited) is { } text)
            {
                clean[name] = text;
            }
        }

        return clean;
    }

    public static IEnumerable<string> ListCleanVariables() => CleanEnvironment().Select(pair => $"{pair.Key}={pair.Value}");

    /// <summary>Returns why this environment can't come from the launcher, or null if it can.</summary>
    public static string? FindFault(IDictionary environment)
    {
        foreach (var name in environment.Keys.Cast<string>().Order(StringComparer.Ordinal))
        {
            if (!Allowed.TryGetValue(name, out var requiredValue))
            {
                return $"the environment variable {name} is set; strongroom-hsm starts only with a cleared environment";
            }

            if (requiredValue is not null && (string?)environment[name] != requiredValue)
            {
                return $"the environment variable {name} must be {requiredValue}";
            }
        }

        if (!environment.Contains("DOTNET_EnableDiagnostics"))
        {
            return "the environment variable DOTNET_EnableDiagnostics must be 0: the diagnostic socket would let any program of this user in";
        }

        return environment.Contains(FreedMemory.Tunables)
            ? null
            : $"the environment variable {FreedMemory.Tunables} must be {FreedMemory.WithoutThreadCaches}: malloc would keep freed pieces of keys in its per-thread caches";
    }

    /// <summary>Checks the environment and protects the process.</summary>
    /// <exception cref="StartRefusedException">The process can't be protected. The message says why.</exception>
    public static void Require()
    {
        var cause = FindFault(Environment.GetEnvironmentVariables()) ?? FindFault(ParseExecEnvironment());
        if (cause is not null)
        {
            throw new StartRefusedException(cause);
        }

        if (prctl(SetDumpable, 0, 0, 0, 0) != 0)
        {
            throw new StartRefusedException($"prctl(PR_SET_DUMPABLE, 0): {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var noCoreDumps = default(ResourceLimit);
        if (setrlimit(Core, in noCoreDumps) != 0)
        {
            throw new StartRefusedException($"setrlimit(RLIMIT_CORE, 0): {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    // Reads the environment that execve passed, because a preloaded library may have removed its own variable from the C library's copy.
    private static Dictionary<string, string> ParseExecEnvironment() =>
        ReadExecEnvironment()
            .Split('\0', StringSplitOptions.RemoveEmptyEntries)
            .Select(text => text.Split('=', 2))
            .DistinctBy(pair => pair[0]) // If a name occurs twice, its first value counts.
            .ToDictionary(pair => pair[0], pair => pair is [_, var value] ? value : "");

    private static unsafe string ReadExecEnvironment()
    {
        try
        {
            return File.ReadAllText("/proc/self/environ");
        }
        catch (UnauthorizedAccessException)
        {
            // If this user can't read the program file, only root can open environ. So read the variables from memory.
            // Their start and end addresses are fields 50 and 51 of proc_pid_stat(5). Field 3 comes after "(name) ".
            var status = File.ReadAllText("/proc/self/stat");
            var fieldsFromThird = status[(status.LastIndexOf(')') + 2)..].Split(' ');
            var start = nuint.Parse(fieldsFromThird[50 - 3], CultureInfo.InvariantCulture);
            var end = nuint.Parse(fieldsFromThird[51 - 3], CultureInfo.InvariantCulture);
            return Encoding.UTF8.GetString((byte*)start, checked((int)(end - start)));
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nuint a, nuint b, nuint c, nuint d);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setrlimit(int resource, in ResourceLimit limit);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct ResourceLimit(ulong Soft, ulong Hard);
}
