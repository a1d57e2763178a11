using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Sessions;

/// <summary>
/// The operations of one session that the user has confirmed by a context-specific login, because their keys require it
/// (CKA_ALWAYS_AUTHENTICATE). A confirmation is for the operation that was started before it (PKCS#11 3.2, C_Login). So it ends when
/// another operation of the same use starts.
/// </summary>
internal sealed class ContextLogins
{
    // For each use, the handle of the confirmed key; 0: none.
    private readonly ulong[] _keys = new ulong[(int)Use.Decapsulate + 1];

    public void Grant(Use use, ObjectHandle key) => Volatile.Write(ref _keys[(int)use], key.Value);

    /// <summary>Takes the confirmation if it is for this key. It can't be used again.</summary>
    public bool TryTake(Use use, ObjectHandle key) => key != ObjectHandle.None && Interlocked.CompareExchange(ref _keys[(int)use], 0, key.Value) == key.Value;

    /// <summary>Ends the confirmation when another operation of this use starts.</summary>
    public void End(Use use) => Grant(use, ObjectHandle.None);

    /// <summary>Ends all confirmations when the user logs out.</summary>
    public void EndAll()
    {
        for (int use = 0; use < _keys.Length; use++)
        {
            End((Use)use);
        }
    }
}
