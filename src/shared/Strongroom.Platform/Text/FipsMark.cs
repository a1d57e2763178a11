using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Files;

/// <summary>A number that tells installations of a FIPS module apart. An HSM reports that of its start, and commands compare it with the files.</summary>
public static class FipsMark
{
    /// <summary>The name of the HSM's counter.</summary>
    public const string Counter = "strongroom_fips_module_mark";

    /// <summary>Hashes the arguments and the configuration file, which contains the module's checksum.</summary>
    /// <exception cref="IOException">The configuration can't be read.</exception>
    public static ulong Of(string module, string configuration, int? certificate)
    {
        var text = $"{module}\n{certificate}\n{File.ReadAllText(configuration)}";
        return BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }
}
