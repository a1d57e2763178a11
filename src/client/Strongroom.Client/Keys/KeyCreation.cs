using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>Creates a key unless the user has one with the same type and label. If the call is cancelled, it returns the key or has created none.</summary>
internal sealed class KeyCreation(StandingLogin login)
{
    private const int Attempts = 6;
    private const int MinPause = 10;
    private const int MaxPause = 250;

    private static readonly TimeSpan CancelWithin = TimeSpan.FromSeconds(5);

    /// <summary>Returns the handle of the secret or private key. Null if the label is in use.</summary>
    public async Task<ulong?> TryCreateAsync(KeyTemplate template, CancellationToken cancel)
    {
        try
        {
            return await login.AskAsync(session => GenerateAsync(session, template, cancel), cancel).InContext();
        }
        catch (HsmRefusedException older) when (older.Rv == Ckr.FunctionNotSupported)
        {
            return await TryCreateInStepsAsync(template, cancel).InContext(); // HSMs before 0.7.0 can't check the label.
        }
    }

    /// <summary>Waits for a random time, so that programs that have collided don't collide again.</summary>
    public static Task PauseRandomlyAsync(CancellationToken cancel) =>
        OwnThreads.DelayAsync(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(MinPause, MaxPause)), cancel);

    // Generates the key. Returns null if the HSM finds that the label is in use.
    private static async Task<ulong?> GenerateAsync(HsmSession session, KeyTemplate template, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var key = template.BuildKeyAttributes(isUsable: true);
        var mechanism = new WireMechanism(template.Mechanism, (ulong)Shape.None);
        GenerateUniqueKeyRequest request = new(session.Id, session.Client.NextCreationNumber(), mechanism, key, template.PublicKeyAttributes);
        try
        {
            return (await session.Client.CallAsync<GenerateUniqueKeyRequest, GenerateUniqueKeyReply>(request, cancel).InContext()).Handle;
        }
        catch (OperationCanceledException)
        {
            // Ask the HSM to cancel. If it has already created the key, return it, since others may be using it.
            using var deadline = new CancellationTokenSource(CancelWithin, OwnThreads.Time);
            var cancelling = session.Client.CallAsync<CancelCreationRequest, CancelCreationReply>(new(request.Creation), deadline.Token);
            await cancelling.InContextQuietly();
            if (cancelling is { IsCompletedSuccessfully: true, Result.Handle: { } createdHandle })
            {
                return createdHandle;
            }

            throw;
        }
    }

    // For HSMs before 0.7.0. Creates an unusable key, and enables it only if no other key has the label. Otherwise
    // deletes it and tries again. Once the key exists, the calls ignore cancellation, which would leave it in the HSM.
    private async Task<ulong?> TryCreateInStepsAsync(KeyTemplate template, CancellationToken cancel)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            if (await CountOwnKeysAsync(template, cancel).InContext() > 0)
            {
                return null;
            }

            var handles = await login.AskAsync(session => GenerateUnusableAsync(session, template), cancel).InContext();
            if (await CountOwnKeysAsync(template, CancellationToken.None).InContext() == 1)
            {
                await login
                    .DoAsync(session => session.SetAttributesAsync(handles[0], template.BuildUsageFlags(isUsable: true)), CancellationToken.None)
                    .InContext();
                return handles[0];
            }

            foreach (var handle in handles)
            {
                await login.DestroyAsync(handle, CancellationToken.None).InContext();
            }

            await PauseRandomlyAsync(cancel).InContext();
        }

        return null;
    }

    private async Task<int> CountOwnKeysAsync(KeyTemplate template, CancellationToken cancel) =>
        (await login.FindOwnAsync(template.Name.SearchTemplate, cancel).InContext()).Count;

    // Returns the handle of the secret or private key, followed by that of the public key, if any.
    private static async Task<ulong[]> GenerateUnusableAsync(HsmSession session, KeyTemplate template)
    {
        var mechanism = new WireMechanism(template.Mechanism, (ulong)Shape.None);
        var key = template.BuildKeyAttributes(isUsable: false);
        if (template.PublicKeyAttributes is [])
        {
            return [await session.GenerateKeyAsync(mechanism, key).InContext()];
        }

        var pair = await session.GenerateKeyPairAsync(mechanism, template.PublicKeyAttributes, key).InContext();
        return [pair.PrivateHandle, pair.PublicHandle];
    }
}
