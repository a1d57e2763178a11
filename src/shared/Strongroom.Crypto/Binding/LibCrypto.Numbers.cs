namespace Strongroom.Crypto.Binding;

internal static partial class LibCrypto
{
    [LibraryImport(Library)]
    public static partial void BN_CTX_start(nint numbers);

    [LibraryImport(Library)]
    public static partial nint BN_CTX_get(nint numbers);

    [LibraryImport(Library)]
    public static partial void BN_set_flags(nint number, int flags);

    [LibraryImport(Library)]
    public static partial nint BN_value_one();

    [LibraryImport(Library)]
    public static partial int BN_set_bit(nint number, int bit);

    [LibraryImport(Library)]
    public static partial int BN_add(nint result, nint a, nint b);

    [LibraryImport(Library)]
    public static partial int BN_sub(nint result, nint a, nint b);

    [LibraryImport(Library)]
    public static partial int BN_mul(nint result, nint a, nint b, nint numbers);

    [LibraryImport(Library)]
    public static partial int BN_div(nint quotient, nint remainder, nint a, nint divisor, nint numbers);

    [LibraryImport(Library)]
    public static partial int BN_gcd(nint result, nint a, nint b, nint numbers);

    [LibraryImport(Library)]
    public static partial int BN_lshift(nint result, nint a, int bits);

    [LibraryImport(Library)]
    public static partial int BN_rshift1(nint result, nint a);

    [LibraryImport(Library)]
    public static partial nint BN_mod_inverse(nint result, nint a, nint modulus, nint numbers);
}
