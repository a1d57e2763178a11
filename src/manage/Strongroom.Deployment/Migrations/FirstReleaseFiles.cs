using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Xks;

namespace Strongroom.Deployment.Migrations;

/// <summary>The files in which release 0.1 stored the facts that are records now.</summary>
internal sealed class FirstReleaseFiles(Layout layout)
{
    private const string Identities = "endpoint/identities.sealed";
    private const string CommonIdentitiesFile = "endpoint/identities-common.sealed";
    private const string WithdrawnMarkerFile = "endpoint/identities.frozen";
    private const string SessionKeyFile = "endpoint/sessions.key";
    private const string Logins = "endpoint/console-logins.sealed";
    private const string Authority = "endpoint/authority.crt";
    private const string AuthorityKey = "endpoint/authority.key";
    private const string Vault = "vault/vault.sealed";
    private const string Kmip = "kmip/kmip.sealed";
    private const string Xks = "xks/xks.sealed";
    private const string RootKeyFile = "endpoint/root.key";

    // Identities is last, because Exist checks for that file. The XKS proxy's file stays in use, for its settings.
    private static readonly string[] FilesToRetire =
    [
        CommonIdentitiesFile,
        WithdrawnMarkerFile,
        SessionKeyFile,
        Logins,
        Authority,
        AuthorityKey,
        Vault,
        Kmip,
        "endpoint/authority.shared",
        Identities,
    ];

    private bool HasRecords => HasFile($"endpoint/{DeploymentRecords.FileName}");

    public static bool Exist(Layout layout)
    {
        var files = new FirstReleaseFiles(layout);

        // A folder is shared with the servers' user only after its conversion. That user could have put any file there since.
        return (files.HasFile(Identities) || files.HasOnlyProxy()) && !SharedFolder.IsShared(new EndpointFiles(layout).Folder);
    }

    /// <summary>Writes this machine's copy of the records unless it exists, and renames the files to NAME.imported.</summary>
    /// <param name="authority">The CA for an endpoint that has none of its own.</param>
    public static void Convert(Layout layout, string? authority)
    {
        var files = new FirstReleaseFiles(layout);
        if (!files.HasRecords)
        {
            var converted = files.Read(authority);
            new EndpointFiles(layout).Records.Update(local => local.Version == 0 ? converted : local); // 0.11.0 may have been faster.
        }

        foreach (var file in FilesToRetire.Where(files.HasFile).Select(files.PathOf))
        {
            DurableFile.Rename(file, file + ".imported");
        }
    }

    // With an endpoint or a KMS, missing records are a lost copy. The key stores in the proxy's file are then outdated.
    private bool HasOnlyProxy()
    {
        try
        {
            return !HasRecords && !new EndpointFiles(layout).Exist && !File.Exists(layout.KmsFile) && ReadKeyStores() is JsonArray { Count: > 0 };
        }
        catch (IdentityException)
        {
            return false; // The proxy reports the damage.
        }
    }

    private JsonNode? ReadKeyStores() => ReadDecryptedJson(Xks, "xks")?["Stores"];

    private LocalRecords Read(string? otherAuthority)
    {
        var hasEndpoint = HasFile(Identities);
        new EndpointFiles(layout).CreateFolder();
        using var root = hasEndpoint ? ServerRoot.Open(PathOf(RootKeyFile)) : ServerRoot.OpenOrCreate(PathOf(RootKeyFile));
        var records = AddItems(RecordSet.Empty, XksStore.Kind, ReadKeyStores(), root.Id);
        if (!hasEndpoint)
        {
            return new(records, RecordHome.File);
        }

        records = WithServices(WithEndpoint(records, otherAuthority), root.Id);
        return new(records, HasFile(CommonIdentitiesFile) ? RecordHome.SharedKms : RecordHome.File) { IsWithdrawn = HasFile(WithdrawnMarkerFile) };
    }

    private static RecordSet AddItems<T>(RecordSet records, RecordKind<T> kind, JsonNode? items, string machine)
        where T : class
    {
        foreach (var item in items?.AsArray() ?? [])
        {
            item!["Machine"] = machine;
            records = records.With(kind, item.Deserialize(kind.Type)!);
        }

        return records;
    }

    private RecordSet WithEndpoint(RecordSet records, string? otherAuthority)
    {
        // A withdrawn server uses the common identities instead of its own. Changes that it has not shared are lost.
        var common = ReadDecrypted(CommonIdentitiesFile, "common identities");
        var identities = HasFile(WithdrawnMarkerFile) && common is not null ? common : ReadDecrypted(Identities, "identities");
        records = records.WithIdentities(EarlierIdentities.Read(identities));
        var sessionKeyFile = PathOf(HasFile(SessionKeyFile) ? SessionKeyFile : RootKeyFile);
        records = records.With(SessionKey.Kind, new SessionKey(SessionKey.Current, File.ReadAllBytes(sessionKeyFile)));
        var endpoint = new EndpointFiles(layout).Read();
        var authority = EndpointFiles.ReadPair(PathOf(Authority), PathOf(AuthorityKey)) ?? otherAuthority;
        records = Setting.Write(records, Setting.CommonIdentities, common is null ? null : Encoding.UTF8.GetString(common));
        records = Setting.Write(records, Setting.EndpointAuthority, authority);
        records = Setting.Write(records, Setting.EndpointNames, endpoint?.Names);
        return Setting.Write(records, Setting.EndpointOrigins, endpoint?.Origins);
    }

    private RecordSet WithServices(RecordSet records, string machine)
    {
        var vault = ReadDecryptedJson(Vault, "vault");
        var kmip = ReadDecryptedJson(Kmip, "kmip");
        foreach (var (service, settings) in new[] { (ServiceSettings.Vault, vault), (ServiceSettings.Kmip, kmip) })
        {
            if (settings is not null)
            {
                var port = IPEndPoint.Parse((string)settings["Listens"]!).Port;
                records = records.With(
                    ServiceSettings.Kind,
                    new ServiceSettings(service, machine, port) { Region = (string?)settings["Region"], Key = (string?)settings["Key"] }
                );
                records = AddItems(records, VaultToken.Kind, settings["Tokens"], machine);
                records = AddItems(records, VaultSecret.Kind, settings["Secrets"], machine);
            }
        }

        foreach (var login in ReadDecryptedJson(Logins, "console-logins")?["logins"]?.AsArray() ?? [])
        {
            login!["machine"] = machine;
            var recordName = $"{ConsoleAccess.RecordFolder}/{login["user_id"]}/{machine}";
            records = records.Apply([new(recordName, Encoding.UTF8.GetBytes(login.ToJsonString()))]);
        }

        return records;
    }

    private JsonNode? ReadDecryptedJson(string name, string purpose) => ReadDecrypted(name, purpose) is { } content ? JsonNode.Parse(content) : null;

    private byte[]? ReadDecrypted(string name, string purpose)
    {
        if (!HasFile(name))
        {
            return null;
        }

        using var root = ServerRoot.Open(Path.Combine(Path.GetDirectoryName(PathOf(name))!, "root.key"));
        return root.Open(purpose, File.ReadAllBytes(PathOf(name)))
            ?? throw new IdentityException($"{PathOf(name)} can't be decrypted: it was changed, or does not belong to the root.key in the same folder.");
    }

    private bool HasFile(string name) => File.Exists(PathOf(name));

    private string PathOf(string name) => Path.Combine(layout.Root, name);
}
