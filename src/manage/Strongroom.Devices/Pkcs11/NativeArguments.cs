using System.Runtime.InteropServices;

namespace Strongroom.Devices.Pkcs11;

/// <summary>The native memory of one call. On 64-bit Linux, pointers and CK_ULONG are both words of 8 bytes.</summary>
internal sealed unsafe class NativeArguments : IDisposable
{
    private readonly List<(ulong Address, int Length)> _blocks = [];

    public static ulong ReadWord(ulong address, int index = 0) => ((ulong*)address)[index];

    public static byte[] Read(ulong address, ulong length) => new ReadOnlySpan<byte>((void*)address, checked((int)length)).ToArray();

    /// <summary>Allocates zeroed memory, and returns its address.</summary>
    public ulong Allocate(int length)
    {
        var address = (ulong)NativeMemory.AllocZeroed((nuint)Math.Max(length, 1));
        _blocks.Add((address, length));
        return address;
    }

    public ulong AllocateBytes(ReadOnlySpan<byte> bytes)
    {
        var address = Allocate(bytes.Length);
        bytes.CopyTo(new Span<byte>((void*)address, bytes.Length));
        return address;
    }

    public ulong AllocateWords(params ReadOnlySpan<ulong> words) => AllocateBytes(MemoryMarshal.AsBytes(words));

    /// <summary>Returns the address of an array of CK_ATTRIBUTE: type, pointer to the value, and its length.</summary>
    public ulong AllocateTemplate(ObjectAttributes template) =>
        AllocateWords([.. template.Values.SelectMany(pair => new[] { (ulong)pair.Key, AllocateBytes(pair.Value), (ulong)pair.Value.Length })]);

    /// <summary>Returns the address of a CK_MECHANISM: type, pointer to the parameter, and its length.</summary>
    public ulong AllocateMechanism(Pkcs11Mechanism mechanism)
    {
        ulong[] fields = [.. mechanism.Fields.Select(field => field is byte[] bytes ? AllocateBytes(bytes) : (ulong)field)];
        return AllocateWords((ulong)mechanism.Type, fields.Length == 0 ? 0 : AllocateWords(fields), (ulong)fields.Length * sizeof(ulong));
    }

    /// <summary>Also clears the memory, which may contain a PIN.</summary>
    public void Dispose()
    {
        foreach (var (address, length) in _blocks)
        {
            NativeMemory.Clear((void*)address, (nuint)length);
            NativeMemory.Free((void*)address);
        }

        _blocks.Clear();
    }
}
