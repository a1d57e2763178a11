using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;

namespace Strongroom.HsmHost.State;

/// <summary>The FIPS provider of OpenSSL that an HSM uses: "fips" in hsm.json.</summary>
internal sealed partial record FipsSettings
{
    private static (string Module, string Config)? _loaded;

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

    /// <summary>Names the loaded module for logs.</summary>
    public string Describe() =>
        $"{FipsModule.Loaded?.Name} {FipsModule.Loaded?.Version}{(Certificate is { } number ? $", certificate {number} as stated by the operator" : "")}";

    /// <summary>Returns why these settings are not valid, or null if they are.</summary>
    public string? Check() =>
        this switch
        {
            { Module: not ['/', ..] } or { Config: not ['/', ..] } => "fips.module and fips.config are absolute paths, and both are needed",
            { Certificate: < 1 or > 99_999 } => "fips.certificate is a number from 1 to 99999, or is left out",
            _ => null,
        };

    /// <summary>Loads the module. Call this before any other cryptography.</summary>
    /// <exception cref="StateException">A file is missing, or users other than root can change it.</exception>
    /// <exception cref="CryptoException">The module does not load.</exception>
    public void Load()
    {
        if (_loaded == (Module, Config))
        {
            return; // An earlier step of this process has loaded it.
        }

        RequireOfRoot(Module);
        RequireOfRoot(Config);
        FipsModule.Load(Module, Config);
        _loaded = (Module, Config);
    }

    // Both files decide which code runs in the HSM. Without this check, the right to edit hsm.json would be enough to load any code.
    private static void RequireOfRoot(string path)
    {
        const int WorkingDirectory = -100,
            OwnerAt = 20,
            ModeAt = 28,
            TypeModeAndOwner = 0xB; // statx(2)
        Span<byte> status = stackalloc byte[256];
        if (statx(WorkingDirectory, path, 0, TypeModeAndOwner, status) != 0)
        {
            throw new StateException(
                $"the FIPS module's file {path} can't be read: {Marshal.GetLastPInvokeErrorMessage()}. Install it as docs/security/fips.md describes"
            );
        }

        var mode = (UnixFileMode)BinaryPrimitives.ReadUInt16LittleEndian(status[ModeAt..]);
        if (BinaryPrimitives.ReadUInt32LittleEndian(status[OwnerAt..]) != 0 || (mode & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) != 0)
        {
            throw new StateException($"users other than root can change the FIPS module's file {path}. Run: chown root {path}; chmod go-w {path}");
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, Span<byte> status);
}
