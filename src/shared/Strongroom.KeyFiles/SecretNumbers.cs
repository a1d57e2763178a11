using System.Buffers.Binary;

namespace Strongroom.KeyFiles;

/// <summary>The big-endian numbers of one OpenPGP private key. Disposing wipes them, which no class for big integers allows.</summary>
internal sealed class SecretNumbers : IDisposable
{
    private readonly List<byte[]> _buffers = [];

    /// <summary>Returns the buffer, and wipes it at the end.</summary>
    public byte[] Keep(byte[] buffer)
    {
        _buffers.Add(buffer);
        return buffer;
    }

    /// <summary>Returns zeros. The buffer is pinned, so that the garbage collector makes no copies.</summary>
    public byte[] Create(int size) => Keep(GC.AllocateArray<byte>(size, pinned: true));

    /// <summary>Reads the next multiprecision integer (RFC 9580, 3.2), and pads it to a size.</summary>
    /// <exception cref="CryptographicException">The number is cut off or too long.</exception>
    public byte[] Read(ref ReadOnlySpan<byte> numbers, int size)
    {
        var hasLength = BinaryPrimitives.TryReadUInt16BigEndian(numbers, out var bits);
        var end = sizeof(ushort) + ((bits + 7) / 8);
        if (!hasLength || end > numbers.Length)
        {
            throw new CryptographicException("a number of its secret is cut off");
        }

        var digits = numbers[sizeof(ushort)..end].TrimStart((byte)0);
        if (digits.Length > size)
        {
            throw new CryptographicException("a number of its secret is too long");
        }

        numbers = numbers[end..];
        var number = Create(size);
        digits.CopyTo(number.AsSpan(size - digits.Length));
        return number;
    }

    /// <summary>Returns exponent mod (prime - 1), with the length of the prime. It divides bit by bit, without branching on the secrets.</summary>
    public byte[] ReduceExponent(byte[] exponent, byte[] prime)
    {
        var rest = Create(prime.Length);
        var difference = Create(prime.Length);
        for (var bit = 0; bit < 8 * exponent.Length; bit++)
        {
            var carry = (exponent[bit / 8] >> (7 - (bit % 8))) & 1;
            var borrow = -1; // This subtracts prime - 1 instead of the prime.
            for (var index = rest.Length - 1; index >= 0; index--)
            {
                var doubled = (rest[index] << 1) | carry;
                rest[index] = unchecked((byte)doubled);
                carry = doubled >> 8;
                var digit = rest[index] - prime[index] - borrow;
                difference[index] = unchecked((byte)digit);
                borrow = -(digit >> 8);
            }

            var keepsRest = (carry - borrow) >> 8; // all ones if the difference is negative
            for (var index = 0; index < rest.Length; index++)
            {
                rest[index] = (byte)((rest[index] & keepsRest) | (difference[index] & ~keepsRest));
            }
        }

        return rest;
    }

    public void Dispose() => _buffers.ForEach(buffer => CryptographicOperations.ZeroMemory(buffer));
}
