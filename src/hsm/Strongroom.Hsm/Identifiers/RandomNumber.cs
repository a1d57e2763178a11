namespace Strongroom.Hsm.Identifiers;

internal static class RandomNumber
{
    public static ulong Generate()
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        RandomSource.Fill(bytes);
        return BitConverter.ToUInt64(bytes);
    }
}
