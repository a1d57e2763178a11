using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Files;
using Strongroom.WebConsole.Logins;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>Changes that wait for approvals. Approvers sign on their own machines, so the console never sees their private keys.</summary>
internal static class ApprovalsTab
{
    public static async Task<Html> ShowAsync(Visit visit, ShownCluster cluster, ClusterLogin login)
    {
        if (login.Role == Role.Auditor)
        {
            return Notice("quiet", "Auditors don't approve changes. The page Activity shows who has approved each change.");
        }

        var ofOwnRole = visit.Site.Waiting.ListFor(cluster.Id).Where(entry => entry.Login.Role == login.Role);
        var consoleCards = ofOwnRole.Select(entry => Show(cluster, login, entry));
        Html[] waiting = [.. consoleCards, .. await ClusterRequests.ShowAsync(visit, cluster, login)];
        var tokens = await login.Client.ListQuorumTokensAsync(visit.Cancel);
        var rows = tokens.Select(token =>
            new Html?[]
            {
                token.User,
                ((QuorumService)token.Service).ToString(),
                Count(token.Required),
                Time(visit.Site.Time.GetUtcNow().AddSeconds(token.Seconds)),
            }
        );
        var hint = Hint("A change that needs approvals appears here when somebody requests it in the console or with a command.");
        return Join(
            waiting.Length == 0 ? Card("Nothing waits for approval", hint) : Join(waiting),
            When(tokens.Length > 0, Card("All quorum tokens of the HSM", Table(["Requested by", "Service", "Approvals needed", "Expires"], rows, empty: "")))
        );
    }

    /// <summary>Makes a change at once if it needs no approvals. Otherwise the change waits for them.</summary>
    public static async Task<Reply> RunOrRequestAsync(Visit visit, ShownCluster cluster, ClusterLogin login, ClusterChange change, string next)
    {
        var service = visit.Access?.Quorum ?? throw new InvalidOperationException($"The route {visit.Path} names no quorum service.");
        visit.EventDetails["Change"] = change.Text;
        if (change.Needed <= 1)
        {
            await RunAsync(change);
            return new Done(next, $"Done: {change.Text}.");
        }

        visit.EventName = "RequestApproval";
        await change.Check();
        var tokenLifetime = TimeSpan.FromSeconds((await login.Client.GetQuorumSettingsAsync(visit.Cancel)).GeneratedFor);
        var approvalData = await change.Request();
        var expires = visit.Site.Time.GetUtcNow() + tokenLifetime;
        visit.Site.Waiting.Add(new(cluster.Id, visit.Session, login, change, approvalData.ToArray(), expires) { Service = service });
        return new Done(cluster.Address("approvals"), $"This change needs {change.Needed} approvals. Stay logged in to the cluster until it has them.", "warn");
    }

    public static async Task<Reply> DownloadAsync(Visit visit)
    {
        if (ClusterRequests.IsNamedByUrl(visit))
        {
            return await ClusterRequests.DownloadAsync(visit);
        }

        var (_, entry) = await FindAsync(visit);
        var key = ApprovalRequest.Read(entry.ApprovalData).Key;
        var service = entry.Service switch
        {
            QuorumService.User => "user-management",
            QuorumService.Quorum => "quorum-management",
            QuorumService.KeyManagement => "key-management",
            var other => throw new InvalidOperationException($"The quorum service {other} has no name for token files."),
        };
        var file = QuorumTokenFile.New(service, entry.ApprovalData, key == 0 ? null : ClusterKeysTab.ReferenceOf(key));
        return new Download("approval.token", "application/json", QuorumTokenFile.Format(file));
    }

    public static async Task<Reply> ApproveAsync(Visit visit)
    {
        if (ClusterRequests.IsNamedByUrl(visit))
        {
            return await ClusterRequests.ApproveAsync(visit);
        }

        var (login, entry) = await FindAsync(visit);
        var file = ClusterLoginForm.ParseUploadedToken(visit);
        if (!QuorumTokenFile.Bytes(file, "approval_data", "The file").AsSpan().SequenceEqual(entry.ApprovalData))
        {
            throw new RefusedException("This token file belongs to another change. Download the file of this change, and sign it.");
        }

        entry.Approvals[login.User] = new WireApproval(login.User, (ulong)login.Role, SignatureOf(file, login));
        var next = ShownCluster.AddressOf(entry.Cluster, "approvals");
        visit.EventDetails["State"] = "waiting";
        if ((ulong)entry.Approvals.Count < entry.Change.Needed)
        {
            return new Done(next, "Your approval was added.");
        }

        try
        {
            await entry.Login.Client.ApproveQuorumTokenAsync(entry.ApprovalData, [.. entry.Approvals.Values], visit.Cancel);
        }
        catch (HsmRefusedException refusal)
        {
            entry.Approvals.Clear();
            return new Done(next, $"The HSM refused the approvals: {refusal.Cause}. All approvers must upload their files again.", "bad");
        }

        if (!visit.Site.Waiting.TryRemove(entry))
        {
            throw NoLongerWaitingError();
        }

        visit.EventDetails["State"] = "approved";
        try
        {
            await RunAsync(entry.Change);
        }
        catch (HsmRefusedException refusal)
        {
            // The HSM keeps the approved token for another attempt, which the console does not make.
            await DeleteTokenAsync(entry);
            var failure = $"The change was approved, but the HSM refused to {entry.Change.Text}: {refusal.Cause}.";
            entry.Session.SetMessage(Notice("bad", failure));
            return new Done(next, failure, "bad");
        }

        visit.EventDetails["State"] = "done";
        entry.Session.SetMessage(Notice("good", $"Approved and done: {entry.Change.Text}."));
        return new Done(next, $"Approved and done: {entry.Change.Text}.");
    }

    public static async Task<Reply> WithdrawAsync(Visit visit)
    {
        var (login, entry) = await FindAsync(visit);
        if (login != entry.Login || !visit.Site.Waiting.TryRemove(entry))
        {
            throw new RefusedException("Only the requester can withdraw a change, and only before it is approved.");
        }

        CryptographicOperations.ZeroMemory(entry.Change.Secret);
        await DeleteTokenAsync(entry);
        return new Done(ShownCluster.AddressOf(entry.Cluster, "approvals"), "The change was withdrawn.");
    }

    /// <summary>Returns only the logged-in user's signature, so that nobody can replace another approver's.</summary>
    public static byte[] SignatureOf(JsonObject file, ClusterLogin login)
    {
        var signatures = file.Items("signatures").OfType<JsonObject>();
        var ofUser = signatures.FirstOrDefault(signed => signed.Text("username").Equals(login.User, StringComparison.OrdinalIgnoreCase))
            ?? throw new RefusedException($"The file has no signature of {login.User}. Sign it with the command above.");
        return QuorumTokenFile.Bytes(ofUser, "signature", "The file");
    }

    /// <summary>The steps of an approver: download the token file, sign it, and upload it.</summary>
    public static Html SigningForm(ShownCluster cluster, ClusterLogin login, string item, string file) =>
        Join(
            Actions(LinkButton(cluster.FormAddress("token", operation: "", item), $"Download {file}")),
            Code($"strongroom approve {file} --as {ShellWord.Quote(login.User)} --key KEY_FILE"),
            Form.Of(cluster.FormAddress("approve", operation: "", item), Form.Submit("Approve"), Field.File("Signed token file", "token"))
        );

    // Deletes an admin's quorum token, because it would block the admin's next request for the same service.
    // A crypto user's tokens block nothing, and can't be deleted.
    private static async Task DeleteTokenAsync(WaitingChanges.Entry ended)
    {
        if (ended.Login.Role == Role.Admin)
        {
            await ended.Login.Client.CallAsync<DeleteQuorumTokenRequest, DeleteQuorumTokenReply>(new(ended.ApprovalData));
        }
    }

    private static async Task RunAsync(ClusterChange change)
    {
        using var clearedOnExit = new ClearedBytes(change.Secret);
        await change.Run();
    }

    private static async Task<(ClusterLogin Login, WaitingChanges.Entry Entry)> FindAsync(Visit visit)
    {
        var (cluster, login) = await ClusterLogin.RequireAsync(visit);
        var entry = Array.Find(visit.Site.Waiting.ListFor(cluster.Id), entry => entry.Id == visit["item"] && entry.Login.Role == login.Role)
            ?? throw NoLongerWaitingError();
        visit.EventDetails["Change"] = entry.Change.Text;
        visit.EventDetails["Requester"] = entry.Session.Person.Name;

        // The change runs with the requester's rights. If those were withdrawn, this check ends the change.
        await Withdrawals.CheckAsync(visit.Site, entry.Session, calls: null, visit.Cancel);
        var stillWaits = visit.Site.Waiting.ListFor(cluster.Id).Contains(entry);
        return stillWaits ? (login, entry) : throw NoLongerWaitingError();
    }

    private static RefusedException NoLongerWaitingError() =>
        new("This change no longer waits. It was made or withdrawn, it has expired, or its requester's login has ended.");

    private static Html Show(ShownCluster cluster, ClusterLogin login, WaitingChanges.Entry entry) =>
        Card(
            char.ToUpperInvariant(entry.Change.Text[0]) + entry.Change.Text[1..],
            Join(
                Facts(
                    ("Requested by", $"{RoleName.Of(entry.Login.Role)} {entry.Login.User}"),
                    ("Approvals", Below($"{entry.Approvals.Count} of {(long)entry.Change.Needed}", string.Join(", ", entry.Approvals.Keys))),
                    ("Expires", Time(entry.Expires))
                ),
                Hint("To approve, download the token file, sign it on your machine, and upload it. The command shows what your signature allows."),
                SigningForm(cluster, login, entry.Id, "approval.token")
            ),
            When(login == entry.Login, Form.Button("Withdraw", cluster.FormAddress("withdraw", operation: "", entry.Id)))
        );
}
