using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Sessions;

/// <summary>An operation of a session in several parts.</summary>
/// <param name="Work">The operation itself, which keeps its key open.</param>
/// <param name="Login">The login that started it; null for a digest without a login.</param>
/// <param name="Key">The key; null for a digest.</param>
/// <param name="Data">SHA-256 of the signed or verified data, for the audit log; null for other uses.</param>
internal sealed record OpenOperation(Use Use, Mechanism Mechanism, Operation Work, Login? Login, HeldKey? Key = null, DigestStream? Data = null) : IDisposable
{
    public void Dispose()
    {
        Data?.Dispose();
        Work.Dispose();
        Key?.Dispose();
    }
}
