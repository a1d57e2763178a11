using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Upgrades;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Xks;

namespace Strongroom.Deployment.Upgrades;

/// <summary>Reads the files of release 0.1 as records, after an upgrade or the restore of an old backup.</summary>
internal sealed class EarlierFiles(Layout layout)
{
    /// <summary>The kind of the console's passwords.</summary>
    public const string ConsoleLogins = "console-logins";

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

    /// <summary>Whether the endpoint still has its files of that release.</summary>
    public bool Exist => HasFile(Identities);

    /// <summary>Converts the files to records. Returns null if there is nothing to import.</summary>
    public LocalRecords? Read()
    {
        // An endpoint without the old files is from a later release. The XKS proxy's old file is then outdated.
        var hasNewerEndpoint = !Exist && HasFile("endpoint/endpoint.json");
        var xks = hasNewerEndpoint ? null : ReadDecryptedJson(Xks, "xks")?["Stores"];
        if (!Exist && xks is null)
        {
            return null;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(RootKeyFile))!, PrivateFile.OwnerOnlyDirectory);
        using var root = Exist ? ServerRoot.Open(PathOf(RootKeyFile)) : ServerRoot.OpenOrCreate(PathOf(RootKeyFile));
        var records = AddItems(RecordSet.Empty, XksStore.Kind, xks, root.Id);
        if (!Exist)
        {
            return new(records, RecordHome.File);
        }

        records = WithServices(WithEndpoint(records), root.Id);
        return new(records, HasFile(CommonIdentitiesFile) ? RecordHome.SharedKms : RecordHome.File) { IsWithdrawn = HasFile(WithdrawnMarkerFile) };
    }

    public void RequireUnused()
    {
        // Servers of an earlier release don't listen on the socket for records.
        if (RecordSocket.Listens(layout.ServersSocket) && !RecordSocket.Listens(layout.RecordsSocket))
        {
            throw new RefusalException(
                "The servers still run an earlier release, and would miss this change. Run the following, and repeat the command. If the new programs are in another folder, run `strongroom stop` first.",
                OwnCommand.In(layout, "up")
            );
        }
    }

    /// <summary>Renames the files, so that no release reads their outdated content. Call this only when the records have replaced them.</summary>
    public void Retire()
    {
        foreach (var file in FilesToRetire.Where(HasFile).Select(PathOf))
        {
            DurableFile.Rename(file, file + ".imported");
        }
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

    private RecordSet WithEndpoint(RecordSet records)
    {
        // A withdrawn server uses the common identities instead of its own. Changes that it has not shared are lost.
        var common = ReadDecrypted(CommonIdentitiesFile, "common identities");
        var identities = HasFile(WithdrawnMarkerFile) && common is not null ? common : ReadDecrypted(Identities, "identities");
        records = records.WithIdentities(EarlierIdentities.Read(identities));
        var sessionKeyFile = PathOf(HasFile(SessionKeyFile) ? SessionKeyFile : RootKeyFile);
        records = records.With(SessionKey.Kind, new SessionKey(SessionKey.Current, File.ReadAllBytes(sessionKeyFile)));
        var endpoint = new EndpointFiles(layout).Read();
        var authority = EndpointFiles.ReadPair(PathOf(Authority), PathOf(AuthorityKey)) ?? new EndpointFiles(layout).ReadCustomerAuthority();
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

        foreach (var login in ReadDecryptedJson(Logins, ConsoleLogins)?["logins"]?.AsArray() ?? [])
        {
            login!["machine"] = machine;
            var recordName = $"{ConsoleLogins}/{login["user_id"]}/{machine}";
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
