namespace Strongroom.Hsm.Authorization;

/// <summary>An open resource that several threads use. It is closed when the last reference is released.</summary>
internal interface IShared
{
    /// <summary>Adds a reference. Returns false if it is already closed.</summary>
    bool TryRetain();

    void Release();
}
