using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>Asks the HSMs, the KMS and the records for an application's credentials and keys.</summary>
public sealed class AppDescription(Layout layout)
{
    /// <summary>Returns a crypto-user's logins and all its keys.</summary>
    /// <param name="admin">A client that is logged in as an admin or an auditor.</param>
    public static async Task<DescribeUserReply> AskHsmAsync(HsmClient admin, string name, CancellationToken cancel)
    {
        List<WireUserKey> keys = [];
        DescribeUserReply page;
        do
        {
            var lastKey = keys.LastOrDefault().Key; // 0 for the first page.
            page = await admin.CallAsync<DescribeUserRequest, DescribeUserReply>(new(name, lastKey, NewOwner: ""), cancel);
            keys.AddRange(page.Keys);
        } while (page.More);

        return page with
        {
            Keys = [.. keys],
        };
    }

    /// <summary>Returns a crypto-user's passwords and keys for logins and approvals.</summary>
    /// <param name="revoked">The time of <c>app revoke</c>. Null if none, or if new credentials followed it.</param>
    public static IEnumerable<Credential> ListHsmCredentials(WireUser user, DescribeUserReply details, DateTimeOffset? revoked)
    {
        var state = user.Locked ? "locked" : "active";

        // A login after the revocation shows that an admin has set another password.
        var hasLoggedInSince = TimeOrNull(details.LastLogin) > revoked;
        var isRevoked = revoked is not null && !hasLoggedInSince;
        yield return new("password", user.Name) { LastUsed = TimeOrNull(details.LastLogin), State = isRevoked ? "revoked" : state };
        if (TimeOrNull(details.FormerPasswordEnds) is { } end)
        {
            yield return new(Credential.FormerPassword, user.Name)
            {
                LastUsed = TimeOrNull(details.LastLogin),
                Ends = end,
                State = state,
            };
        }

        if (user.Approves)
        {
            yield return new("approval key", user.Name);
        }

        if (user.MultiFactor)
        {
            yield return new("second factor", user.Name);
        }
    }

    public static IEnumerable<Credential> ListKmipCredentials(IEnumerable<KmipClient> clients) =>
        from client in clients
        from certificate in client.Certificates
        select new Credential("KMIP client", client.Name) { LastUsed = certificate.LastUsed, Ends = certificate.NotAfter };

    /// <summary>Returns an IAM user's credentials, except its KMIP clients, which only the KMS knows.</summary>
    public Credential[] ListIamCredentials(User user, RecordSet records)
    {
        var uses = new SharedKeyUses(new EndpointFiles(layout).Records).Read();
        var keys = user.Keys.Select(key => new Credential("access key", key.Id)
        {
            LastUsed = uses.GetValueOrDefault(key.Id)?.Time,
            Ends = ReplacedKeys.EndOf(records, key.Id),
            State = key.IsDisabled ? "disabled" : "active",
        });
        var tokens =
            from token in records.All(VaultToken.Kind)
            where token.UserId == user.Id
            select new Credential("Vault token", token.Name) { LastUsed = uses.GetValueOrDefault(token.UseId)?.Time };
        Credential[] console = ConsoleAccess.HasPassword(records, user.Id) ? [new("console password", user.Name)] : [];
        return [.. keys, .. tokens, .. console];
    }

    /// <exception cref="RefusalException">This machine's KMS does not serve.</exception>
    public async Task<UserReport> AskKmsAsync(UserRequest request, CancellationToken cancel)
    {
        var report = await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { User = request }, cancel);
        var cause = report?.Failure?.TrimEnd('.') ?? "its server does not answer";
        return report?.User
            ?? throw new RefusalException($"This machine's KMS does not serve: {cause}.", $"Use another machine, or run:\n{OwnCommand.In(layout, "status")}");
    }

    /// <summary>Lists the working credentials of the IAM user who has this name. Null if there are none.</summary>
    public async Task<string?> NameIamCredentialsAsync(ApplicationList list, string name, CancellationToken cancel)
    {
        // This machine's copy is enough for a warning, and can be read while the KMS does not serve.
        var records = list.HasKms && !ApplicationList.IsReserved(name) ? new EndpointFiles(layout).Records.Read() : null;
        if (records?.Identities() is not { } identities || ApplicationPolicy.FindUser(identities, name) is not { } user)
        {
            return null;
        }

        var report = await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { User = new UserRequest(user.Id) }, cancel);
        var working = ListIamCredentials(user, records)
            .Concat(ListKmipCredentials(report?.User?.Clients ?? []))
            .Where(credential => credential.State == "active");
        var names = Credential.Describe(working.DistinctBy(credential => (credential.Kind, credential.Name)));
        if (report?.User is null)
        {
            // The KMS has not answered, so the KMIP clients are unknown.
            return names is "" ? "any KMIP clients" : $"{names}, and any KMIP clients";
        }

        return names is "" ? null : names;
    }

    /// <summary>Refuses a name that would give a new application existing KMS keys, such as those of a deleted namesake.</summary>
    public async Task RequireNoKeysAsync(string name, CancellationToken cancel)
    {
        const int MaxNamed = 5;
        var report = await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { FindAliases = $"alias/{name}" }, cancel);
        if (report?.Aliases is not { } aliases)
        {
            var cause = report is null ? "its server does not answer" : report.Failure?.TrimEnd('.') ?? "it runs 0.11.0";
            throw new RefusalException(
                $"{name} was not created, because this machine's KMS can't tell whether it has keys for that name: {cause}.",
                "Repeat the command when the KMS serves and is upgraded. If the application may use any such keys, add --adopt-keys."
            );
        }

        if (aliases is not [])
        {
            var names = string.Join(", ", aliases.Take(MaxNamed)) + (aliases.Length > MaxNamed ? " and more" : "");
            throw new RefusalException(
                $"{name} was not created, because it could use KMS keys that exist already, and decrypt their data: {names}.",
                "Choose another name, or delete these aliases. If the keys are meant for this application, add --adopt-keys."
            );
        }
    }

    private static DateTimeOffset? TimeOrNull(ulong seconds) => seconds == 0 ? null : DateTimeOffset.FromUnixTimeSeconds((long)seconds);
}
