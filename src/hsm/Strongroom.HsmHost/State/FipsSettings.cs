using System.Text.Json.Serialization;
using Strongroom.Files;

namespace Strongroom.HsmHost.State;

/// <summary>The FIPS provider of OpenSSL that an HSM uses: "fips" in hsm.json.</summary>
internal sealed record FipsSettings
{
    private static (string Module, string Config)? _loaded;

    /// <summary>The <see cref="FipsMark"/> of this process's module; null if it has none.</summary>
    public static ulong? LoadedMark { get; private set; }

    /// <summary>The absolute path of fips.so.</summary>
    [JsonPropertyName("module")]
    public string Module { get; set; } = "";

    /// <summary>The absolute path of the file that `openssl fipsinstall` wrote. It contains the module's checksum.</summary>
    [JsonPropertyName("config")]
    public string Config { get; set; } = "";

    /// <summary>The number of the module's CMVP certificate. The operator states it, and the HSM can't check it.</summary>
    [JsonPropertyName("certificate")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Certificate { get; set; }

    public string Describe()
    {
        var certificate = Certificate is { } number ? $", certificate {number} as stated by the operator" : "";
        return $"{FipsModule.Loaded?.Name} {FipsModule.Loaded?.Version}{certificate}";
    }

    /// <summary>Returns why these settings are not valid, or null if they are.</summary>
    public string? FindProblem() =>
        this switch
        {
            { Module: not ['/', ..] } or { Config: not ['/', ..] } => "fips.module and fips.config are absolute paths, and both are needed",
            { Certificate: < 1 or > 99_999 } => "fips.certificate is a number from 1 to 99999, or is left out",
            _ => null,
        };

    /// <summary>Loads the module. Call this before any other cryptography.</summary>
    /// <exception cref="CryptoException">The module does not load, or users other than root can change it.</exception>
    public void Load()
    {
        if (_loaded == (Module, Config))
        {
            return; // An earlier step of this process has loaded it.
        }

        FipsModule.LoadForProcess(Module, Config);
        LoadedMark = FipsMark.Of(Module, Config, Certificate);
        _loaded = (Module, Config);
    }
}
