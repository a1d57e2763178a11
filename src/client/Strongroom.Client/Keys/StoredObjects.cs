using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>Single steps with the objects of a user.</summary>
internal static class StoredObjects
{
    /// <summary>Returns the values of attributes. A value is empty if the object does not have it.</summary>
    public static async Task<byte[][]> ReadAsync(this StandingLogin login, ulong handle, ulong[] types, CancellationToken cancel)
    {
        var results = await login.AskAsync(session => session.GetAttributesAsync(handle, types, cancel), cancel).InContext();
        return [.. results.Select(result => result.Value?.ToArray() ?? [])];
    }

    /// <summary>Like <see cref="ReadAsync"/>. Returns null if another program has just deleted the object.</summary>
    public static async Task<byte[][]?> TryReadAsync(this StandingLogin login, ulong handle, ulong[] types, CancellationToken cancel)
    {
        try
        {
            return await login.ReadAsync(handle, types, cancel).InContext();
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.ObjectHandleInvalid)
        {
            return null;
        }
    }

    /// <summary>Deletes an object. Also succeeds if another program has just deleted it.</summary>
    public static async Task DestroyAsync(this StandingLogin login, ulong handle, CancellationToken cancel)
    {
        try
        {
            await login.DoAsync(session => session.DestroyObjectAsync(handle, cancel), cancel).InContext();
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.ObjectHandleInvalid)
        {
            // The object is already deleted.
        }
    }

    /// <summary>Like <see cref="StandingLogin.AskAsync"/>, for an operation without a result.</summary>
    public static Task DoAsync(this StandingLogin login, Func<HsmSession, Task> operation, CancellationToken cancel) =>
        login.AskAsync(
            async session =>
            {
                await operation(session).InContext();
                return true;
            },
            cancel
        );
}
