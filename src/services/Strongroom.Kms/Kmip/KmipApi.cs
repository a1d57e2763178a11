using Strongroom.Kmip;

namespace Strongroom.Kms.Kmip;

/// <summary>Runs KMIP's requests as calls of the KMS, with its quotas and its trail.</summary>
internal sealed class KmipApi(RecordStore records, KmipOperations operations, MissingObjects missing, TimeProvider time)
{
    private const string NoAccount = "000000000000";

    private readonly CertificateUses _uses = new(records);

    public string? FindRefusal(string fingerprint) => KmipAccess.FindRefusal(records.State.Kmip.ClientWith(fingerprint), fingerprint, time.GetUtcNow());

    public async Task<Ttlv> AnswerAsync(KmsApi kms, KmipRequest request, UserCalls users, CancellationToken cancel)
    {
        var index = records.State.Kmip;
        var peer = request.Peer;
        var client = index.ClientWith(peer.Fingerprint);
        var caller = client is null
            ? new Caller(NoAccount, $"arn:aws:iam::{NoAccount}:user/revoked", "revoked")
            : new Caller(client.Account, client.UserArn, client.UserId);
        var input = new JsonObject
        {
            ["clientName"] = client?.Name ?? "",
            ["certificate"] = peer.Fingerprint,
            ["protocolVersion"] = Versions.Show(request.Version),
        };
        var origin = new CallOrigin(peer.Address, IsSecure: true, client?.Region ?? "");
        var call = users.CreateCall(caller, Operations.EventName(request.Operation), input, origin);
        Ttlv? payload = null; // RunAsync sets this, because the KMS passes on only JSON answers.
        await kms.AnswerAsync(call, (_, _) => RunAsync(), cancel);
        return payload!;

        async Task<JsonObject> RunAsync()
        {
            // If Locate missed a key that another server has just stored, the client would create a second one.
            await (records.IsShared ? records.ReadNewestAsync() : Task.CompletedTask);

            // The certificate may have been revoked, or given to another client, since the call began.
            var current = index.ClientWith(peer.Fingerprint);
            var isSameClient = current?.Path == client?.Path && current?.UserId == client?.UserId;
            var validClient = isSameClient ? current : null;
            payload = await Refusals.GuardAsync(async () =>
            {
                var authorised = KmipAccess.Authorise(call, request, validClient, index, missing, time.GetUtcNow());
                var response = await operations.RunAsync(authorised, cancel);
                await _uses.RecordUseAsync(authorised);
                return response;
            });
            return [];
        }
    }
}
