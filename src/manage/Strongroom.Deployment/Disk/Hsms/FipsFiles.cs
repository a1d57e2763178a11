using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>A FIPS provider of OpenSSL on this machine, as "fips" in hsm.json names it.</summary>
/// <param name="Module">The absolute path of fips.so.</param>
/// <param name="Config">The absolute path of the file that <c>openssl fipsinstall</c> wrote for it.</param>
/// <param name="Certificate">The number of its CMVP certificate, as the operator states it.</param>
public sealed record FipsFiles(string Module, string Config, int? Certificate = null)
{
    /// <summary>The options of <c>strongroom-hsm create</c>.</summary>
    public string[] Options =>
        [
            "--fips-module",
            Module,
            "--fips-config",
            Config,
            .. Certificate is { } number ? ["--fips-certificate", number.ToString(CultureInfo.InvariantCulture)] : (string[])[],
        ];

    /// <summary>Returns an HSM's FIPS provider, or null. Also null for a damaged hsm.json, which the HSM reports.</summary>
    public static FipsFiles? Of(Layout layout, HsmId hsm) => IfPresent.ReadPartIfValid(layout.HsmSettings(hsm), settings => Parse(settings["fips"]));

    /// <summary>Returns the provider that <c>strongroom fips enable</c> has chosen for new HSMs, or null.</summary>
    /// <exception cref="RefusalException">The file is damaged.</exception>
    public static FipsFiles? OfMachine(Layout layout)
    {
        try
        {
            return File.Exists(MachineFile(layout)) ? Parse(SavedJson.ReadNode(MachineFile(layout))) : null;
        }
        catch (Exception broken) when (broken is JsonException or InvalidOperationException or FormatException)
        {
            throw new RefusalException($"{MachineFile(layout)} is damaged: {broken.Message} Run `strongroom fips enable` again.", inner: broken);
        }
    }

    internal void SaveForMachine(Layout layout) => PrivateFile.Write(MachineFile(layout), ToJson() + "\n");

    internal static string MachineFile(Layout layout) => Path.Combine(layout.Root, "fips.json");

    public static FipsFiles? Parse(JsonNode? json) =>
        json is null ? null : new((string?)json["module"] ?? "", (string?)json["config"] ?? "", (int?)json["certificate"]);

    public JsonObject ToJson()
    {
        var json = new JsonObject { ["module"] = Module, ["config"] = Config };
        if (Certificate is { } number)
        {
            json["certificate"] = number;
        }

        return json;
    }

    /// <summary>Throws unless an HSM that an earlier run created has all FIPS options of the current command.</summary>
    /// <param name="options">The arguments for <c>strongroom-hsm create</c>.</param>
    /// <param name="remedy">The command that deletes the HSM. If null, the error advises <c>fips enable</c>.</param>
    internal static HsmRecord RequireSameOptions(Layout layout, HsmRecord hsm, IReadOnlyList<string> options, string? remedy = null)
    {
        var existing = Of(layout, hsm.Id)?.Options ?? [];

        // Zip pairs each word with the next, so each option with its value.
        var wanted = options
            .Zip(options.Skip(1), (name, value) => (Name: name, Value: WithFullPath(name, value)))
            .Where(option => option.Name.StartsWith("--fips-", StringComparison.Ordinal));
        var existingPairs = existing.Zip(existing.Skip(1));
        if (wanted.All(option => existingPairs.Contains(option)))
        {
            return hsm;
        }

        throw new RefusalException(
            $"{hsm.Hsm} already exists without this FIPS provider. {(remedy is null ? "Name the provider, restart the HSM" : "Delete it")}, and repeat the command.",
            remedy ?? FormatEnableCommand(layout)
        );

        static string WithFullPath(string name, string value) =>
            name is "--fips-module" or "--fips-config" && value is not "" ? Path.GetFullPath(value) : value;
    }

    public static string FormatEnableCommand(Layout layout) => OwnCommand.In(layout, "fips enable", "--fips-module", "FILE", "--fips-config", "FILE");

    /// <summary>Returns why the systemd service can't read a file that this command can read, or null.</summary>
    /// <remarks>The service's units hide some folders, and the servers run as another user.</remarks>
    internal static string? ExplainUnreadable(string file)
    {
        if (ServiceUnit.FindHiddenFolder(file) is { } folder)
        {
            return $"the service can't see {file}, because it is below {folder}. Move it, for example to /opt/fips";
        }

        for (var path = file; Path.Exists(path); path = Path.GetDirectoryName(path))
        {
            var neededMode = path == file ? UnixFileMode.OtherRead : UnixFileMode.OtherExecute;
            if (!File.GetUnixFileMode(path).HasFlag(neededMode))
            {
                return $"the servers' user can't read {file}. Run: chmod o+{(path == file ? 'r' : 'x')} {path}";
            }
        }

        return null;
    }
}
