using System.Buffers.Binary;
using System.Text;
using Strongroom.Hsm.Membership;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// Recognises a repeated login request. A client repeats a login if it did not get the answer. Then the request has the same instance,
/// number and password. It counts as one wrong password, even if several HSMs receive it. The same request number with another password is
/// a new attempt.
/// </summary>
internal sealed class LoginAttempts(LastingKeys keys) : IDisposable
{
    /// <summary>The number of a request that other instances can repeat too. A repeated password tells a guesser nothing new.</summary>
    public const ulong OfAnyInstance = ulong.MaxValue;

    // Each tag is stored with its wrong password until newer ones replace it or the user is unlocked.
    private readonly SecretBuffer _key = keys.Open(LastingKeys.Attempt);

    /// <summary>Returns a keyed hash of instance, request number, user and password. 0 if there is no number.</summary>
    public ulong TagOf(InstanceKey instance, ulong request, string user, ReadOnlySpan<byte> password)
    {
        if (request == 0)
        {
            return 0;
        }

        byte[] name = Encoding.UTF8.GetBytes(user);

        // Layout: instance key (zeros for any instance), request number, name, and a zero byte that ends the name.
        byte[] attempt = new byte[InstanceKey.Size + sizeof(ulong) + name.Length + 1];
        byte[] sender = request == OfAnyInstance ? [] : instance.ToArray();
        sender.CopyTo(attempt, 0);
        BinaryPrimitives.WriteUInt64BigEndian(attempt.AsSpan(InstanceKey.Size), request);
        name.CopyTo(attempt, InstanceKey.Size + sizeof(ulong));
        Span<byte> mac = stackalloc byte[HmacSha256.Size];
        HmacSha256.Compute(_key.Span, attempt, mac, password);
        return BinaryPrimitives.ReadUInt64BigEndian(mac) | 1; // Never 0, which means "no tag".
    }

    public void Dispose() => _key.Dispose();
}
