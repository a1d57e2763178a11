using System.Buffers.Binary;
using System.Security.Cryptography;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// The password and the approval key that a new admin has chosen. They travel encrypted under the cluster key, so the admin who submits them can't read or
/// change them. The content is: its end (Unix seconds, 8 bytes), the length of the password (1 byte), the password, and the key.
/// </summary>
internal sealed class NewAdmin(byte[] password, byte[] key) : IDisposable
{
    private const string Purpose = "new admin";
    private const int HeaderLength = sizeof(long) + 1;
    private static readonly TimeSpan ValidFor = TimeSpan.FromDays(7);
    private static readonly Cause Foreign = new(Rv.ArgumentsBad, "the file is damaged, or is for another name or another cluster");
    private static readonly Cause Expired = new(
        Rv.ArgumentsBad,
        "the file is older than seven days or than the cluster key. The new admin must create it again"
    );

    public ReadOnlyMemory<byte> Password => password;

    /// <summary>SubjectPublicKeyInfo.</summary>
    public ReadOnlyMemory<byte> Key => key;

    public static byte[] Seal(ClusterKeys keys, string name, ReadOnlySpan<byte> password, ReadOnlySpan<byte> key, DateTimeOffset now)
    {
        using SecretBuffer content = SecretBuffer.Allocate(HeaderLength + password.Length + key.Length);
        BinaryPrimitives.WriteInt64BigEndian(content.Span, (now + ValidFor).ToUnixTimeSeconds());
        content.Span[sizeof(long)] = (byte)password.Length;
        password.CopyTo(content.Span[HeaderLength..]);
        key.CopyTo(content.Span[(HeaderLength + password.Length)..]);
        using var sealer = new Sealer(keys, Purpose);
        return sealer.Seal(name, version: 0, content.Span);
    }

    public static Outcome<NewAdmin> Open(ClusterKeys keys, string name, ReadOnlyMemory<byte> encrypted, DateTimeOffset now)
    {
        try
        {
            using var sealer = new Sealer(keys, Purpose);
            using SecretBuffer content = sealer.OpenSecret(name, encrypted);

            // Layout: expiry time (8 bytes), length of the password (1 byte), password, key.
            if (BinaryPrimitives.ReadInt64BigEndian(content.Span) < now.ToUnixTimeSeconds())
            {
                return Expired;
            }

            int passwordLength = content.Span[sizeof(long)];
            byte[] password = GC.AllocateArray<byte>(passwordLength, pinned: true);
            content.Span.Slice(HeaderLength, password.Length).CopyTo(password);
            return new NewAdmin(password, content.Span[(HeaderLength + password.Length)..].ToArray());
        }
        catch (UnknownEpochException)
        {
            return Expired;
        }
        catch (Exception broken) when (broken is FormatException or ArgumentException)
        {
            return Foreign;
        }
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(password);
}
