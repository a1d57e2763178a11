namespace Strongroom.Crypto;

// scrypt and PBKDF2. Call them through PasswordHash, which limits how many run at a time.
internal static unsafe class PasswordDerivation
{
    public static SecretBuffer Derive(ReadOnlySpan<byte> password, PasswordParameters parameters, int length)
    {
        using var output = SecretBuffer.Allocate(length);
        if (parameters.IsScrypt)
        {
            Scrypt(password, parameters.Salt, parameters.Cost, parameters.R, parameters.P, output.Span);
        }
        else
        {
            Pbkdf2(DigestAlgorithm.Sha512, password, parameters.Salt, parameters.Cost, output.Span);
        }

        return output.Move();
    }

    public static void Scrypt(ReadOnlySpan<byte> password, ReadOnlySpan<byte> salt, ulong n, uint r, uint p, Span<byte> output)
    {
        var maxMemory = 512UL << 20;
        fixed (byte* passwordStart = &NonNullStart(password))
        fixed (byte* saltStart = &NonNullStart(salt))
        {
            var parameters = stackalloc OsslParam[]
            {
                OsslParam.Octets("pass"u8, passwordStart, password.Length),
                OsslParam.Octets("salt"u8, saltStart, salt.Length),
                OsslParam.UInt64("n"u8, &n),
                OsslParam.UInt32("r"u8, &r),
                OsslParam.UInt32("p"u8, &p),
                OsslParam.UInt64("maxmem_bytes"u8, &maxMemory),
                OsslParam.End,
            };
            Kdf.Run(LibCrypto.UnrestrictedContext, "SCRYPT", parameters, output);
        }
    }

    public static void Pbkdf2(DigestAlgorithm algorithm, ReadOnlySpan<byte> password, ReadOnlySpan<byte> salt, ulong iterations, Span<byte> output)
    {
        fixed (byte* passwordStart = &NonNullStart(password))
        fixed (byte* saltStart = &NonNullStart(salt))
        {
            var parameters = stackalloc OsslParam[]
            {
                OsslParam.Octets("pass"u8, passwordStart, password.Length),
                OsslParam.Octets("salt"u8, saltStart, salt.Length),
                OsslParam.UInt64("iter"u8, &iterations),
                OsslParam.Text("digest"u8, algorithm.NativeName, algorithm.Name.Length),
                OsslParam.End,
            };
            Kdf.Run(LibCrypto.Context, "PBKDF2", parameters, output);
        }
    }

    // libcrypto would take a null pointer as "not given". So empty input needs a pointer that is not null.
    private static ref readonly byte NonNullStart(ReadOnlySpan<byte> bytes) => ref MemoryMarshal.GetReference(bytes.IsEmpty ? "\0"u8 : bytes);
}
