using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kmip;

namespace Strongroom.Deployment.Servers.KmipServing;

/// <summary>Gives one KMIP client its first or its next certificate. Both can be repeated with the same folder.</summary>
public sealed partial class KmipEnrolment(Layout layout, KmsConnection kms, string name, TimeProvider time)
{
    public const int DefaultDays = 1095;
    private const int MaxDays = 3650;
    private const string OtherFolder = "Name a new folder with --out.";

    /// <summary>Null: a folder in the working directory, named after the client.</summary>
    public string? Folder { get; init; }

    public int? Days { get; init; }

    /// <summary>A file with a certificate whose key the client already has. Null: a key is generated.</summary>
    public string? OwnCertificate { get; init; }

    public async Task<EnrolledKmipClient> CreateAsync(string user, string? scope, string? key, CancellationToken cancel)
    {
        var folder = new KmipClientFolder(Folder ?? $"kmip-{name}");
        var existing = await FindClientAsync(cancel);
        if (existing is not null && OwnCertificate is null && !folder.HasKey)
        {
            throw new RefusalException(
                $"The KMIP client {name} already exists. Choose another name, or give it a new certificate.",
                OwnCommand.In(layout, "kmip client renew", name)
            );
        }

        var identities = new EndpointFiles(layout).Identities;
        if (!identities.Read().Record.Users.Any(other => other.Name.Equals(user, StringComparison.OrdinalIgnoreCase)))
        {
            throw new RefusalException($"There is no IAM user {user}.", OwnCommand.In(layout, "iam user create", user));
        }

        var request = new JsonObject
        {
            ["UserName"] = user,
            ["Scope"] = scope,
            ["KeyId"] = key ?? existing?.Text("KeyId") ?? new KmipSetup(layout, time).Read().Key,
            ["PreferKeyOfScope"] = key is null && existing is null,
        };
        return await RegisterAsync(Members.Compact(request), folder, isRenewal: false, cancel);
    }

    public async Task<EnrolledKmipClient> RenewAsync(CancellationToken cancel)
    {
        if (await FindClientAsync(cancel) is null)
        {
            throw new RefusalException($"There is no KMIP client {name}.", OwnCommand.In(layout, "kmip client list"));
        }

        // The default folder's name has the date. Continue yesterday's pending renewal, which admins may have approved.
        var yesterday = FolderOf(time.GetUtcNow().AddDays(-1));
        return await RegisterAsync([], yesterday.IsPending ? yesterday : FolderOf(time.GetUtcNow()), isRenewal: true, cancel);

        KmipClientFolder FolderOf(DateTimeOffset day) => new(Folder ?? FormattableString.Invariant($"kmip-{name}-{day:yyyy-MM-dd}"));
    }

    private static byte[] ReadCertificate(string file)
    {
        using var certificate = KmipClientFolder.Read(file);
        return certificate.RawData;
    }

    private static string[] ListFingerprints(JsonObject? client) =>
        client is null ? [] : [.. client["Certificates"]!.AsArray().Select(entry => $"{entry!["Fingerprint"]}")];

    private async Task<JsonObject?> FindClientAsync(CancellationToken cancel) =>
        (await kms.ListAsync("ListKmipClients", "Clients", [], cancel)).Find(client => client.Text("ClientName") == name);

    private async Task<EnrolledKmipClient> RegisterAsync(JsonObject request, KmipClientFolder folder, bool isRenewal, CancellationToken cancel)
    {
        var listens = new KmipSetup(layout, time).Read().Listens;
        var endpoint = new EndpointFiles(layout);
        if (!ClientName().IsMatch(name))
        {
            throw new RefusalException("A client's name has 1 to 64 letters, digits and characters from +=,.@_-");
        }

        if (Days is < 1 or > MaxDays || (Days is not null && OwnCertificate is not null))
        {
            throw new RefusalException($"--days is a number from 1 to {MaxDays}. It can't be combined with --client-cert.");
        }

        using var folderLock = folder.Lock();
        folder.WriteAuthority(endpoint.ReadAuthority());
        using var certificate = OwnCertificate is null
            ? folder.LoadOrGenerate(name, Days ?? DefaultDays, time.GetUtcNow())
            : X509CertificateLoader.LoadCertificate(RepeatedInput.Read("certificate", OwnCertificate, ReadCertificate));
        if (OwnCertificate is null && !folder.IsPending)
        {
            RequireRepeatedRun(folder, certificate, ListFingerprints(await FindClientAsync(cancel)), isRenewal);
        }

        var fingerprint = KmipPeer.FingerprintOf(certificate.RawData);
        var renewsWithOwnCertificate = isRenewal && OwnCertificate is not null;
        if (renewsWithOwnCertificate && ListFingerprints(await FindClientAsync(cancel)).Contains(fingerprint))
        {
            throw new RefusalException($"The client {name} already has this certificate, so nothing was renewed.", "Name a new one with --client-cert.");
        }

        if (Days is { } days && LifetimeInDays(certificate) != days)
        {
            var lifetime = Plural.Of(LifetimeInDays(certificate), "day");
            throw new RefusalException($"{folder.Root} already has a certificate for {lifetime}.", OtherFolder);
        }

        request["ClientName"] = name;
        request["Certificate"] = Convert.ToBase64String(certificate.RawData);
        var client = await SendAsync(isRenewal ? "RenewKmipClient" : "CreateKmipClient", request, folder, cancel);
        folder.MarkRegistered();
        var earlierFingerprints = ListFingerprints(client).TakeWhile(other => other != fingerprint);
        var host = endpoint.Read()!.AllNames.FirstOrDefault(other => !other.StartsWith('*')) ?? listens.Address.ToString();
        var (certificateFile, keyFile, bothFile) = ListFiles(folder);
        return new EnrolledKmipClient(
            name,
            client.Text("UserName"),
            client.Text("Scope"),
            fingerprint,
            certificate.NotAfter.ToUniversalTime(),
            [.. earlierFingerprints],
            new KmipConfiguration(host, listens.Port, folder.Authority, certificateFile, keyFile, bothFile),
            SuggestPolicyCommand(client, folder)
        );
    }

    private (string Certificate, string Key, string Both) ListFiles(KmipClientFolder folder) =>
        OwnCertificate is null
            ? (folder.Certificate, folder.Key, folder.CombinedFile)
            : (Path.GetFullPath(OwnCertificate), "YOUR_KEY_FILE", "YOUR_FILE_WITH_CERTIFICATE_AND_KEY");

    // After these errors, the client's new key can be discarded. After any other error it must be kept, because the KMS
    // may have registered it, or admins may still approve it.
    private static bool IsInvalidRequest(KmsClientException refused) =>
        refused.Code
            is "ValidationException"
                or "NotFoundException"
                or "InvalidArnException"
                or "InvalidKeyUsageException"
                or "DisabledException"
                or "KMSInvalidStateException"
                or "UnsupportedOperationException";

    private async Task<JsonObject> SendAsync(string operation, JsonObject request, KmipClientFolder folder, CancellationToken cancel)
    {
        try
        {
            return await kms.CallJsonAsync(operation, request, cancel);
        }
        catch (KmsClientException refused) when (IsInvalidRequest(refused))
        {
            folder.Discard();
            throw;
        }
    }

    private static int LifetimeInDays(X509Certificate2 certificate) => (certificate.NotAfter.ToUniversalTime() - KmipClientFolder.CreationOf(certificate)).Days;

    // Refuses a folder whose certificate was registered earlier, unless this run only repeats that registration.
    private void RequireRepeatedRun(KmipClientFolder folder, X509Certificate2 certificate, string[] registered, bool isRenewal)
    {
        var index = Array.IndexOf(registered, KmipPeer.FingerprintOf(certificate.RawData));
        if (index < 0)
        {
            throw new RefusalException($"The certificate in {folder.Root} was revoked, or belongs to another client. It is not registered again.", OtherFolder);
        }

        // A renewal counts as repeated only within 24 hours. Otherwise a yearly job would succeed without renewing.
        var isFirstCertificate = index == 0;
        if (isRenewal && (isFirstCertificate || KmipClientFolder.CreationOf(certificate).AddDays(1) < time.GetUtcNow()))
        {
            throw new RefusalException($"The key in {folder.Root} is in use, and is not overwritten.", OtherFolder);
        }
    }

    // Writes a policy that allows KMIP, and returns the command that attaches it. Returns null if the client's user may
    // already get, encrypt or decrypt with the objects of its scope.
    private string? SuggestPolicyCommand(JsonObject client, KmipClientFolder folder)
    {
        var keyArn = client.Text("KeyId").Split(':');
        var scope = client.Text("Scope");
        var region = keyArn[3];
        var account = keyArn[4];
        var objects = $"arn:{keyArn[1]}:kmip:{region}:{account}:object/{scope}/*";
        var identities = new EndpointFiles(layout).Identities.Read();
        var user = identities.Record.FindUser(account, client.Text("UserName"));
        if (Array.Exists(["kmip:Get", "kmip:Encrypt", "kmip:Decrypt"], action => identities.MayAllow(user, action, objects, region, time.GetUtcNow())))
        {
            return null;
        }

        var policy = $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"kmip:*","Resource":"{{objects}}"}]}""";
        folder.WritePolicy(policy);
        return OwnCommand.In(layout, "iam policy create", "--account", account, "--user", user.Name, $"kmip-{scope}", "--policy-file", folder.Policy);
    }

    [GeneratedRegex(@"\A[A-Za-z0-9+=,.@_-]{1,64}\z")]
    private static partial Regex ClientName();
}
