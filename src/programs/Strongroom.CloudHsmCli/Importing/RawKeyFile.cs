using System.Buffers;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>
/// Detects files that contain a key as text instead of bytes, or a key of an invalid length, before they are sent to the HSM.
/// </summary>
internal static class RawKeyFile
{
    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdefABCDEF"u8);

    private static readonly Dictionary<string, int[]> Lengths = new() { ["aes"] = [16, 24, 32], ["des3"] = [24] };

    /// <exception cref="CommandRefusedException">The file can't be such a key.</exception>
    public static void Check(string path, ReadOnlySpan<byte> file, string kind)
    {
        // A generic secret can have any bytes and any length.
        if (!Lengths.TryGetValue(kind, out var lengths))
        {
            return;
        }

        // A random key practically never consists only of these 22 characters.
        if (file.TrimEnd("\r\n "u8) is var text && text.Length >= lengths[0] && !text.ContainsAnyExcept(HexDigits))
        {
            throw new CommandRefusedException(
                $"{path} has {file.Length} bytes, which are hexadecimal digits and not the key itself. Convert it with: xxd -r -p {path} > KEY.bin"
            );
        }

        if (!lengths.Contains(file.Length))
        {
            var allowedLengths = lengths.Length > 1 ? $"{string.Join(", ", lengths[..^1])} or {lengths[^1]}" : $"{lengths[^1]}";
            throw new CommandRefusedException($"{path} has {file.Length} bytes; a key of the class {kind} has {allowedLengths}");
        }
    }
}
