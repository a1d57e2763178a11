using System.Security.Cryptography;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>A key file's bytes. They are pinned, so that the GC makes no copies, and cleared when disposed.</summary>
internal sealed class SecretFile : IDisposable
{
    private const int MaxSize = 65536;

    private SecretFile(byte[] bytes) => Bytes = bytes;

    public byte[] Bytes { get; }

    /// <exception cref="CommandRefusedException">The file is empty or larger than 64 KiB.</exception>
    public static SecretFile Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);

        // A pipe has no length, so read one byte more than the limit.
        using var buffer = new SecretFile(GC.AllocateUninitializedArray<byte>(MaxSize + 1, pinned: true));
        var length = file.ReadAtLeast(buffer.Bytes, buffer.Bytes.Length, throwOnEndOfStream: false);
        if (length is 0 or > MaxSize)
        {
            throw new CommandRefusedException($"{path} is {(length == 0 ? "empty" : "too large")}; a key file must have 1 to {MaxSize} bytes");
        }

        var bytes = GC.AllocateUninitializedArray<byte>(length, pinned: true);
        buffer.Bytes.AsSpan(0, length).CopyTo(bytes);
        return new SecretFile(bytes);
    }

    /// <inheritdoc cref="KeyFiles.PublicKeyDer.Read"/>
    public static WireAttribute[] ReadPublicKey(string path, IEnumerable<ulong> types)
    {
        using var file = Read(path);
        return KeyFiles.PublicKeyDer.Read(path, file.Bytes, types);
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(Bytes);
}
