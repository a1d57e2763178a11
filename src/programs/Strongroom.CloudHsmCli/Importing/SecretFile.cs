using System.Security.Cryptography;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>
/// The bytes of a file that contains a key. The array is pinned, so that the garbage collector makes no copies, and it is cleared when
/// disposed.
/// </summary>
internal sealed class SecretFile : IDisposable
{
    private const int MaxSize = 65536;

    private SecretFile(byte[] bytes) => Bytes = bytes;

    public byte[] Bytes { get; }

    /// <exception cref="CommandRefusedException">The file is empty or larger than 64 KiB.</exception>
    public static SecretFile Read(string path)
    {
        using var file = File.OpenRead(path);
        if (file.Length is 0 or > MaxSize)
        {
            throw new CommandRefusedException($"{path} has {file.Length} bytes; a key file must have 1 to {MaxSize}");
        }

        var bytes = GC.AllocateUninitializedArray<byte>((int)file.Length, pinned: true);
        file.ReadExactly(bytes);
        return new SecretFile(bytes);
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(Bytes);
}
