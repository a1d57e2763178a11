using System.Net;
using System.Runtime.CompilerServices;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>DIR/endpoint: the endpoint's address and certificate, this machine's copy of the deployment's records, and its key.</summary>
public sealed class EndpointFiles(Layout layout)
{
    /// <summary>The IAM user whose access key DIR/env exports. This user has all permissions.</summary>
    public const string Administrator = "admin";

    private static readonly ParsedFile<EndpointRecord> Parsed = new(EndpointJson.Default.EndpointRecord);

    // A process usually has one Layout. So the records are read once, and the servers can connect them to their KMS.
    private static readonly ConditionalWeakTable<Layout, DeploymentRecords> RecordsOfLayouts = [];

    public string Folder { get; } = Path.Combine(layout.Root, "endpoint");

    /// <summary>The facts that belong to all machines. They can exist without an endpoint.</summary>
    public DeploymentRecords Records =>
        RecordsOfLayouts.GetValue(layout, _ =>
            new(Folder) { Keeper = new RecordSocket(() => layout.RecordsSocket), HasKms = () => Exist && File.Exists(layout.KmsFile) }
        );

    public IdentityStore Identities => new(Records);

    /// <summary>endpoint.json is written last. So if it exists, all other files exist too.</summary>
    internal string RecordFile => Path.Combine(Folder, "endpoint.json");

    public string Certificate => Path.Combine(Folder, "server.crt");

    public string Key => Path.Combine(Folder, "server.key");

    /// <inheritdoc cref="Kmip.KmipServer.RsaFile"/>
    internal string RsaCertificate => Path.Combine(Folder, Kmip.KmipServer.RsaFile);

    /// <summary>The CA of a certificate that an operator has installed. The file exists only while the endpoint has such a certificate.</summary>
    internal string InstalledAuthority => Path.Combine(Folder, "installed-ca.crt");

    /// <summary>A file that DIR/env sources in addition to its own lines. It must not be in a folder where the servers' user can write.</summary>
    internal string Environment => layout.HasServersUser ? Path.Combine(layout.Root, "endpoint-env") : Path.Combine(Folder, "env");

    /// <summary>The CA that clients trust. It is in the folder that programs of other users can read.</summary>
    public string Authority => Path.Combine(layout.Client, "endpoint-ca.crt");

    public bool Exist => File.Exists(RecordFile);

    /// <summary>Whether <see cref="Delete"/> has removed the last endpoint. Otherwise, a missing endpoint.json may be a lost one.</summary>
    internal bool IsRemoved => File.Exists(RemovedFile);

    internal bool HasAuthority => File.Exists(Authority);

    internal bool HasRsaCertificate => File.Exists(RsaCertificate);

    internal bool HasInstalledCertificate => File.Exists(InstalledAuthority);

    internal bool HasCustomerAuthority => File.Exists(CustomerKey);

    private string CustomerKey => Path.Combine(layout.Customer, "customerCA.key");

    private string RemovedFile => Path.Combine(Folder, "endpoint.removed");

    /// <returns>Null if the deployment has no endpoint.</returns>
    /// <exception cref="RefusalException">The endpoint's record can't be read.</exception>
    public EndpointRecord? Read()
    {
        if (!Exist)
        {
            return null;
        }

        try
        {
            var record = VersionedFile.Read(RecordFile, Parsed);
            if (record is not { Format: EndpointRecord.CurrentFormat, Address: not null, Region: not null })
            {
                throw VersionedFile.Unusable(RecordFile, record?.Format, EndpointRecord.CurrentFormat);
            }

            return record;
        }
        catch (RefusalException damaged) when (damaged.Problem != Problem.NewerFormat)
        {
            const string Remedy = "Put back a copy. Or delete the file, and run `strongroom endpoint enable` with the endpoint's earlier options.";
            throw new RefusalException(damaged.Message, Remedy, damaged.InnerException);
        }
    }

    /// <summary>Returns the address of a service that uses the endpoint's certificate. Null if it is off.</summary>
    public IPEndPoint? AddressOf(string service) =>
        Read() is { } endpoint && ServiceSettings.Find(Records, service) is { } settings ? new(endpoint.Listens.Address, settings.Port) : null;

    /// <summary>Removes the endpoint. Its users and access keys are kept for the next endpoint.</summary>
    public void Delete()
    {
        if (Exist)
        {
            DurableFile.Rename(RecordFile, RemovedFile);
        }
    }

    public static RefusalException NoEndpointRefusal(Layout layout) =>
        new($"{layout.Root} has no endpoint for AWS's clients yet.", OwnCommand.In(layout, "endpoint enable"));

    /// <summary>Locks the endpoint's files against other writers. Don't change the records while holding this lock.</summary>
    internal IDisposable TakeLock() => FileLock.Take(Path.Combine(Folder, "endpoint.lock"));

    internal void Write(EndpointRecord record)
    {
        PrivateFile.WriteJson(RecordFile, record, EndpointJson.Default.EndpointRecord);
        File.Delete(RemovedFile);
    }

    internal void CreateFolder() => Directory.CreateDirectory(Folder, PrivateFile.OwnerOnlyDirectory);

    internal string ReadAuthority() => File.ReadAllText(Authority);

    internal string ReadCertificate() => File.ReadAllText(Certificate);

    internal void WriteAuthority(string pem) => ApplicationFile.Write(layout, Authority, pem, PrivateFile.Everyone);

    internal void WriteRsaCertificate(string certificateAndKey) => PrivateFile.Write(RsaCertificate, certificateAndKey);

    /// <summary>Stores a certificate from the deployment's CA. All texts are in PEM.</summary>
    internal void WriteIssued(string authority, string key, string certificate)
    {
        WriteAuthority(authority);
        PrivateFile.Write(Key, key);
        PrivateFile.Write(Certificate, certificate, PrivateFile.Everyone);
        File.Delete(InstalledAuthority);
    }

    /// <summary>Stores a certificate from another CA.</summary>
    internal void WriteInstalled(OwnCertificate installed, string alsoTrusted)
    {
        PrivateFile.Write(InstalledAuthority, installed.Authority, PrivateFile.Everyone);
        WriteAuthority(installed.Authority + alsoTrusted);
        File.Delete(RsaCertificate);
        PrivateFile.Write(Key, installed.Key);
        PrivateFile.Write(Certificate, installed.Chain, PrivateFile.Everyone);
    }

    /// <summary>Returns the certificate and key of the CA in DIR/customer, which quickstart's clients trust.</summary>
    /// <returns>Null if there is no such CA. Also null if the servers have their own user, who must not get it.</returns>
    internal string? ReadCustomerAuthority() => SharedFolder.IsShared(Folder) ? null : ReadPair(Path.Combine(layout.Customer, "customerCA.crt"), CustomerKey);

    /// <summary>Returns a CA's certificate and its key as one text. Null if a file is missing.</summary>
    internal static string? ReadPair(string certificate, string key) =>
        File.Exists(certificate) && File.Exists(key) ? File.ReadAllText(certificate).Trim() + "\n" + File.ReadAllText(key).Trim() + "\n" : null;
}
