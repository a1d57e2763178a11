using static Strongroom.Crypto.Binding.LibCrypto;

namespace Strongroom.Crypto;

/// <summary>
/// Computes the primes of an RSA key from n, e and d (SP 800-56B rev. 2, C.2), with libcrypto's arithmetic. libcrypto has no function for
/// this. The time depends slightly on the key, which is acceptable because it is done once, when the key is imported.
/// </summary>
public sealed unsafe class RsaFactors : IDisposable
{
    private const int ConstantTime = 4; // BN_FLG_CONSTTIME

    // Owns all numbers, and clears them when it is freed.
    private readonly nint _numbers = Must(BN_CTX_secure_new_ex(Context), "BN_CTX_secure_new_ex");

    private RsaFactors() => BN_CTX_start(_numbers);

    /// <summary>Computes p, q, d mod (p − 1), d mod (q − 1) and 1/q mod p. All numbers are little-endian.</summary>
    /// <param name="isLargerFirst">Whether p is the larger prime. Both orders are valid.</param>
    /// <returns>The five numbers, which the caller must dispose. Null if n, e and d are not a key with two primes of similar size.</returns>
    public static SecretBuffer[]? Recover(ReadOnlySpan<byte> n, ReadOnlySpan<byte> e, ReadOnlySpan<byte> d, bool isLargerFirst)
    {
        using var work = new RsaFactors();
        var exponent = work.Read(d);
        if (work.FindPrimes(work.Read(n), work.Read(e), exponent) is not (nint larger, nint smaller))
        {
            return null;
        }

        return isLargerFirst ? work.ComputeCrtValues(larger, smaller, exponent) : work.ComputeCrtValues(smaller, larger, exponent);
    }

    void IDisposable.Dispose() => BN_CTX_free(_numbers);

    private (nint Larger, nint Smaller)? FindPrimes(nint n, nint e, nint d)
    {
        var one = BN_value_one();
        if (BN_cmp(d, one) <= 0 || BN_cmp(d, n) >= 0)
        {
            return null;
        }

        // This follows SP 800-56B C.2. k * divisor is a small multiple of (p − 1)(q − 1).
        var k = Subtract(Multiply(d, e), one);
        var divisor = Compute(gcd => BN_gcd(gcd, Subtract(n, one), k, _numbers), "BN_gcd");
        var (m, r) = Divide(Multiply(k, divisor), n);
        var (quotient, rest) = Divide(Subtract(n, r), Add(m, one));
        var b = Add(quotient, one); // p + q
        var fourN = Compute(shifted => BN_lshift(shifted, n, 2), "BN_lshift");
        var square = Multiply(b, b);
        if (BN_is_zero(rest) != 1 || BN_cmp(square, fourN) <= 0)
        {
            return null;
        }

        var difference = SquareRoot(Subtract(square, fourN)); // (p − q)² = (p + q)² − 4n
        var p = Half(Add(b, difference));
        var q = Half(Subtract(b, difference));
        return BN_cmp(q, one) > 0 && BN_cmp(Multiply(p, q), n) == 0 ? (p, q) : null;
    }

    private SecretBuffer[]? ComputeCrtValues(nint p, nint q, nint d)
    {
        var inverse = NewNumber();
        if (BN_mod_inverse(inverse, q, p, _numbers) == 0)
        {
            ERR_clear_error();
            return null;
        }

        var dp = Divide(d, Subtract(p, BN_value_one())).Remainder;
        var dq = Divide(d, Subtract(q, BN_value_one())).Remainder;
        nint[] numbers = [p, q, dp, dq, inverse];
        var written = new List<SecretBuffer>();
        try
        {
            foreach (var number in numbers)
            {
                written.Add(SecretBuffer.Allocate((BN_num_bits(number) + 7) / 8));
                _ = BN_bn2lebinpad(number, written[^1].Pointer, written[^1].Length);
            }

            return [.. written];
        }
        catch
        {
            written.ForEach(number => number.Dispose());
            throw;
        }
    }

    // Newton's method, rounded down. The first estimate is less than twice the result, so the number of correct bits doubles in each step.
    private nint SquareRoot(nint square)
    {
        var root = NewNumber();
        Must(BN_set_bit(root, (BN_num_bits(square) + 1) / 2), "BN_set_bit");
        while (true)
        {
            var next = Half(Add(root, Divide(square, root).Quotient));
            if (BN_cmp(next, root) >= 0)
            {
                return root;
            }

            root = next;
        }
    }

    private nint NewNumber()
    {
        var number = Must(BN_CTX_get(_numbers), "BN_CTX_get");
        BN_set_flags(number, ConstantTime);
        return number;
    }

    private nint Read(ReadOnlySpan<byte> number)
    {
        fixed (byte* start = number)
        {
            return Must(BN_lebin2bn(start, number.Length, NewNumber()), "BN_lebin2bn");
        }
    }

    private nint Add(nint a, nint b) => Compute(sum => BN_add(sum, a, b), "BN_add");

    private nint Subtract(nint a, nint b) => Compute(difference => BN_sub(difference, a, b), "BN_sub");

    private nint Multiply(nint a, nint b) => Compute(product => BN_mul(product, a, b, _numbers), "BN_mul");

    private nint Half(nint a) => Compute(half => BN_rshift1(half, a), "BN_rshift1");

    private (nint Quotient, nint Remainder) Divide(nint a, nint b)
    {
        var remainder = NewNumber();
        return (Compute(quotient => BN_div(quotient, remainder, a, b, _numbers), "BN_div"), remainder);
    }

    private nint Compute(Func<nint, int> operation, string name)
    {
        var result = NewNumber();
        Must(operation(result), name);
        return result;
    }
}
