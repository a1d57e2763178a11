using Strongroom.Client;
using Strongroom.Crypto;
using Strongroom.Kms.HsmCalls;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Kms;

/// <summary>
/// Uses one key of a restored KMS. It does none of a server's background work, which would connect to the custom key stores of production and could delete
/// keys there.
/// </summary>
public static class KmsKeyTrial
{
    private static readonly byte[] Message = "strongroom backup verify"u8.ToArray();

    /// <summary>Verifies all records, and uses the oldest suitable key. The parameters are those of <see cref="KmsSetup"/>.</summary>
    /// <returns>The key's ARN. Null if the KMS has no keys.</returns>
    /// <exception cref="StoreException">The records can't be opened, or have no suitable key.</exception>
    public static async Task<string?> RunAsync(
        string folder,
        HsmClientOptions hsms,
        ReadOnlyMemory<byte>? firstInstanceKey,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var client = new HsmClient(hsms);
        await using var fleet = new KeyFleet(client);
        var metadataKey = await fleet.GetMetadataKeyAsync(cancel) ?? throw new KmsObstacleException(KmsObstacle.NotEnrolled, KmsServer.NotEnrolled);
        using var keys = new MetadataKeys(fleet, hsms.ClusterId!, metadataKey, cancel);
        var withoutKeyStores = new KmsSetup(folder, hsms) { FirstInstanceKey = firstInstanceKey, Clusters = null! };
        await using var records = await KmsRunner.OpenRecordsAsync(withoutKeyStores, fleet, keys, time, cancel);
        if (records.State.KeyCount == 0)
        {
            return null;
        }

        var key = records.State.Keys.Select(known => known.Record).Where(IsSuitable).MinBy(record => record.Created)
            ?? throw new StoreException("it has no enabled symmetric, signing or HMAC key outside custom key stores");
        await UseAsync(client, key, cancel);
        return key.Arn;
    }

    private static bool IsSuitable(KeyRecord key) =>
        key.Store is null
        && KeyStates.Of(key) == KeyState.Enabled
        && (key.Spec == KmsKeySpec.Symmetric || key.Usage is KmsKeySpec.SignVerify or KmsKeySpec.GenerateVerifyMac);

    // Encrypts and decrypts, or signs and verifies. The HSM refuses an invalid ciphertext or signature.
    private static async Task UseAsync(HsmClient hsm, KeyRecord key, CancellationToken cancel)
    {
        var requestId = Guid.NewGuid().ToString();
        var token = key.Current!.Token;
        var empty = Array.Empty<byte>();
        if (key.Spec == KmsKeySpec.Symmetric)
        {
            var request = new SealDataRequest(requestId, key.Id, token, empty, Message, Draw: 0, Reveal: false);
            var encrypted = await hsm.CallAsync<SealDataRequest, SealDataReply>(request, cancel);
            await hsm.CallAsync<OpenDataRequest, OpenDataReply>(new(requestId, key.Id, token, empty, encrypted.Ciphertext), cancel);
            return;
        }

        var algorithm = KmsKeySpec.Find(key.Spec)!.AlgorithmsFor(key.Usage)[0];
        var signed = await CallAsync(Wire.Use.Sign, empty);
        await CallAsync(Wire.Use.Verify, signed.Data);

        Task<UseKeyTokenReply> CallAsync(Wire.Use use, ReadOnlyMemory<byte> signature) =>
            hsm.CallAsync<UseKeyTokenRequest, UseKeyTokenReply>(
                new(requestId, key.Id, token, (ulong)use, algorithm, IsDigest: false, Message, signature),
                cancel
            );
    }
}
