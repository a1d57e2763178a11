namespace Strongroom.Client.Keys;

/// <summary>Creates a key unless the user has one with the same type and label. If the call is cancelled, it returns the key or has created none.</summary>
internal sealed class KeyCreation(StandingLogin login)
{
    private static readonly TimeSpan CancelWithin = TimeSpan.FromSeconds(5);

    /// <summary>Returns the handle of the secret or private key. Null if the label is in use.</summary>
    public Task<ulong?> TryCreateAsync(KeyTemplate template, CancellationToken cancel) =>
        login.AskAsync(session => GenerateAsync(session, template, cancel), cancel);

    // Generates the key. Returns null if the HSM finds that the label is in use.
    private static async Task<ulong?> GenerateAsync(HsmSession session, KeyTemplate template, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var key = template.BuildKeyAttributes();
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
}
