using Strongroom.Kmip;

namespace Strongroom.Kms.Kmip;

/// <summary>Runs KMIP's requests as calls of the KMS, with its quotas and its trail.</summary>
internal sealed class KmipApi(RecordStore records, KmipOperations operations, MissingObjects missing, TimeProvider time)
{
    private const string NoAccount = "000000000000";

    private readonly CertificateUses _uses = new(records);

    public string? Refuse(string fingerprint) => KmipAccess.Refuse(records.State.Kmip.ClientWith(fingerprint), fingerprint, time.GetUtcNow());

    public async Task<Ttlv> AnswerAsync(KmsApi kms, KmipRequest request, UserCalls users, CancellationToken cancel)
    {
        var index = records.State.Kmip;
        var peer = request.Peer;
        var client = index.ClientWith(peer.Fingerprint);
        var call = users.Begin(
            client is null
                ? new Caller(NoAccount, $"arn:aws:iam::{NoAccount}:user/revoked", "revoked")
                : new Caller(client.Account, client.UserArn, client.UserId),
            Operations.EventName(request.Operation),
            new JsonObject
            {
                ["clientName"] = client?.Name ?? "",
                ["certificate"] = peer.Fingerprint,
                ["protocolVersion"] = Versions.Show(request.Version),
            },
            new CallOrigin(peer.Address, IsSecure: true, client?.Region ?? "")
        );
        Ttlv? payload = null;
        await kms.AnswerAsync(
            call,
            async (_, _) =>
            {
                // If Locate missed a key that another server has just stored, the client would create a second one.
                await (records.IsShared ? records.LookAsync() : Task.CompletedTask);
                var newest = index.ClientWith(peer.Fingerprint) is { } known && (known.Path, known.UserId) == (client?.Path, client?.UserId) ? known : null;
                payload = await Refusals.GuardAsync(async () =>
                {
                    var authorised = KmipAccess.Authorise(call, request, newest, index, missing, time.GetUtcNow());
                    var response = await operations.RunAsync(authorised, cancel);
                    await _uses.NoteAsync(authorised);
                    return response;
                });
                return [];
            },
            cancel
        );
        return payload!;
    }
}
