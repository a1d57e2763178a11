namespace Strongroom.Hsm.Requests;

/// <summary>Lets health checks use a key. The key exists only during the call, so nobody can delete it, and it needs no login that could be locked.</summary>
public sealed class KeyProbe(AuditRequests audit, TimeProvider clock)
{
    public DateTimeOffset Now => clock.GetUtcNow();

    /// <summary>Encrypts and decrypts with a temporary key. Returns why that fails now, or null if it works.</summary>
    public string? Run()
    {
        if (!audit.Admits)
        {
            return "its audit log is full or can't be written";
        }

        try
        {
            return EncryptsAndDecrypts() ? null : "it can't decrypt what it has encrypted";
        }
        catch (SecretArenaFullException)
        {
            return "its memory for keys is full";
        }
    }

    private static bool EncryptsAndDecrypts()
    {
        ReadOnlySpan<byte> text = "probe"u8;
        Span<byte> nonce = stackalloc byte[Aead.NonceSize];
        Span<byte> encrypted = stackalloc byte[text.Length + Aead.TagSize];
        Span<byte> decrypted = stackalloc byte[text.Length];
        RandomSource.Fill(nonce);
        using SecretBuffer key = SecretBuffer.Random(Aead.KeySize);
        Aead.Seal(key.Span, nonce, [], text, encrypted);
        return Aead.TryOpen(key.Span, nonce, [], encrypted, decrypted) && text.SequenceEqual(decrypted);
    }
}
