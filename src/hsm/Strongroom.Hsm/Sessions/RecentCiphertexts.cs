namespace Strongroom.Hsm.Sessions;

/// <summary>
/// The ciphertexts of an instance's newest encapsulations, so that a repeated request gets the same answer. Ciphertexts are not secret.
/// </summary>
internal sealed class RecentCiphertexts
{
    // A session has only one request at a time, so an instance never repeats this many requests at once.
    private const int Kept = 128;

    // In the order of arrival. It is also the lock that guards itself.
    private readonly Queue<(CreationNumber Number, byte[] Ciphertext)> _newest = new();

    public void Add(CreationNumber creation, byte[] ciphertext)
    {
        lock (_newest)
        {
            _newest.Enqueue((creation, ciphertext));
            if (_newest.Count > Kept)
            {
                _newest.Dequeue();
            }
        }
    }

    public byte[]? Find(CreationNumber creation)
    {
        lock (_newest)
        {
            return _newest.FirstOrDefault(one => one.Number == creation).Ciphertext;
        }
    }
}
