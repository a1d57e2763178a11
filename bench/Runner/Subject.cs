using System.Diagnostics;

namespace Strongroom.Bench;

/// <summary>A PKCS#11 module to measure: Strongroom's with its HSM process, or one that works inside the client's process.</summary>
/// <param name="HsmProcess">Id of the HSM's process, whose CPU time is measured. Null if there is none.</param>
internal sealed record Subject(string Name, string Module, string Token, string Pin, int? HsmProcess, IReadOnlyDictionary<string, string> Environment)
{
    public const string OverTls = "Strongroom over TLS";
    private const string Configuration = "STRONGROOM_PKCS11_CONFIG";

    public static Subject Strongroom() =>
        new(
            "Strongroom",
            Require("STRONGROOM_PKCS11_MODULE"),
            Require("STRONGROOM_TOKEN_LABEL"),
            Require("STRONGROOM_PIN"),
            int.Parse(Require("STRONGROOM_BENCH_HSM_PID"), System.Globalization.CultureInfo.InvariantCulture),
            new Dictionary<string, string>()
        );

    /// <param name="file">Receives the library's configuration.</param>
    public Subject WithoutLocalSocket(string file)
    {
        File.Copy(Require(Configuration), file);
        using var configure = Process.Start("configure-pkcs11", ["--disable-local-socket", "--config-file", file]);
        configure.WaitForExit();
        return configure.ExitCode == 0
            ? this with
            {
                Name = OverTls,
                Environment = new Dictionary<string, string> { [Configuration] = file },
            }
            : throw new InvalidOperationException("configure-pkcs11 failed: see its output above");
    }

    private static string Require(string name) =>
        System.Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException($"{name} is not set: start this through bench/run");
}
