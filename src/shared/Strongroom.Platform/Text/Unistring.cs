using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>Normalizes with GNU libunistring, loaded at first use. Without ICU, .NET leaves text unchanged.</summary>
internal static unsafe class Unistring
{
    /// <summary>The largest factor by which NFC or NFD can lengthen UTF-8.</summary>
    public const int MaxExpansion = 3;

    // A failure is not cached, so a running server finds a library that is installed later.
    private static readonly Lazy<nint> Library = new(Load, LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Writes the NFC form of valid UTF-8, and returns its length.</summary>
    /// <param name="composed">Must be <see cref="MaxExpansion"/> times as long as the text.</param>
    public static int Compose(ReadOnlySpan<byte> text, Span<byte> composed) => Normalize("uninorm_nfc", text, composed);

    /// <summary>Like <see cref="Compose"/>, for NFD.</summary>
    public static int Decompose(ReadOnlySpan<byte> text, Span<byte> decomposed) => Normalize("uninorm_nfd", text, decomposed);

    public static int CombiningClassOf(int letter) => ((delegate* unmanaged<int, int>)FindSymbol("uc_combining_class"))(letter);

    /// <summary>Returns 0 if the two characters have no composed form.</summary>
    public static int CompositeOf(int first, int second) => ((delegate* unmanaged<int, int, int>)FindSymbol("uc_composition"))(first, second);

    private static int Normalize(string form, ReadOnlySpan<byte> text, Span<byte> result)
    {
        var normalize = (delegate* unmanaged<nint, byte*, nuint, byte*, nuint*, byte*>)FindSymbol("u8_normalize");
        var length = (nuint)result.Length;
        fixed (byte* input = text)
        fixed (byte* output = result)
        {
            var destination = normalize(FindSymbol(form), input, (nuint)text.Length, output, &length);
            return destination == output ? (int)length : throw new InsufficientMemoryException("libunistring could not normalize the text");
        }
    }

    private static nint FindSymbol(string name) => NativeLibrary.GetExport(Library.Value, name);

    private static nint Load() =>
        NativeLibrary.TryLoad("libunistring.so.5", out var library) || NativeLibrary.TryLoad("libunistring.so.2", out library)
            ? library
            : throw new DllNotFoundException(
                "Passwords and policies with characters outside ASCII need GNU libunistring, which is not installed. "
                    + "Install the package libunistring2 (Debian 12), libunistring5 (Debian 13) or libunistring (RPM)."
            );
}
