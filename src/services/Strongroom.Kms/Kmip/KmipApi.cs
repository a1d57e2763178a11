using Strongroom.Aws.Serving;
using Strongroom.Kmip;

namespace Strongroom.Kms.Kmip;

/// <summary>Runs KMIP's requests as calls of the KMS, with its quotas and its log of calls.</summary>
internal sealed class KmipApi(RecordStore records, KmipOperations operations, TimeProvider time)
{
    private const string NoAccount = "000000000000";

    public string? Refuse(string fingerprint) => KmipAccess.Refuse(records.State.Kmip.ClientWith(fingerprint), fingerprint, time.GetUtcNow());

    public Trouble? FindTrouble() =>
        (
            from client in records.State.Kmip.Clients
            let key = records.State.Key(new KeyName(client.Region, client.Key))?.Record
            let state = key is null ? "missing" : KeyStates.Of(key, records.State.IsAvailable(key)).ToString()
            where state != nameof(KeyState.Enabled)
            select new Trouble("a KMIP client can't use its objects", $"the KMS key {client.Key} of {client.Name} is {state}")
        ).FirstOrDefault();

    public async Task<Ttlv> AnswerAsync(KmsApi kms, KmipRequest request, UserCalls users, CancellationToken cancel)
    {
        var (index, peer) = (records.State.Kmip, request.Peer);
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
                payload = await Refusals.GuardAsync(() => operations.RunAsync(KmipAccess.Authorise(call, request, newest, index, time.GetUtcNow()), cancel));
                return [];
            },
            cancel
        );
        return payload!;
    }
}
