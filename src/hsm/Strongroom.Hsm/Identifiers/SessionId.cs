namespace Strongroom.Hsm.Identifiers;

/// <summary>A session's id, chosen by its instance: twice a number that the instance has not used before, plus one if the session may write.</summary>
public readonly record struct SessionId(ulong Value)
{
    /// <summary>Whether the session was opened with CKF_RW_SESSION.</summary>
    public bool IsReadWrite => (Value & 1) == 1;
}
