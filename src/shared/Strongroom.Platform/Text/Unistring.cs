using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>
/// Unicode normalization by GNU libunistring, which is loaded at the first call. The programs run without ICU, so .NET would leave text
/// unchanged.
/// </summary>
internal static unsafe class Unistring
{
    /// <summary>The largest factor by which NFC can lengthen UTF-8.</summary>
    public const int MaxExpansion = 3;

    // A failure is not cached, so a running server finds a library that is installed later.
    private static readonly Lazy<(nint Normalize, nint Nfc)> Exports = new(Load, LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Writes the NFC form of valid UTF-8, and returns its length.</summary>
    /// <param name="composed">Must be <see cref="MaxExpansion"/> times as long as the text.</param>
    public static int Compose(ReadOnlySpan<byte> text, Span<byte> composed)
    {
        var normalize = (delegate* unmanaged<nint, byte*, nuint, byte*, nuint*, byte*>)Exports.Value.Normalize;
        var length = (nuint)composed.Length;
        fixed (
            byte* input = text,
                output = composed
        )
        {
            return normalize(Exports.Value.Nfc, input, (nuint)text.Length, output, &length) == output
                ? (int)length
                : throw new InsufficientMemoryException("libunistring could not normalize the text");
        }
    }

    private static (nint, nint) Load() =>
        NativeLibrary.TryLoad("libunistring.so.5", out var library) || NativeLibrary.TryLoad("libunistring.so.2", out library)
            ? (NativeLibrary.GetExport(library, "u8_normalize"), NativeLibrary.GetExport(library, "uninorm_nfc"))
            : throw new DllNotFoundException(
                "Passwords and policies with characters outside ASCII need GNU libunistring, which is not installed. "
                    + "Install the package libunistring2 (Debian 12), libunistring5 (Debian 13) or libunistring (RPM)."
            );
}
