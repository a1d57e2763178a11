using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.KmipServing;

namespace Strongroom.Deployment.Endpoint;

/// <summary>Creates a deployment's endpoint for AWS's APIs. The endpoint serves after the supervisor has reloaded.</summary>
public sealed class EndpointSetup(Layout layout, TimeProvider time)
{
    /// <summary>The IAM user whose access key DIR/env exports. This user has all permissions.</summary>
    public const string Administrator = "admin";

    private const string Everything = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"*","Resource":"*"}]}""";
    private readonly EndpointFiles _files = new(layout);

    /// <summary>Whether quickstart has created a customer's CA here. This CA then signs the endpoint's certificate.</summary>
    public bool HasAuthority => File.Exists(Path.Combine(layout.Customer, "customerCA.key"));

    /// <summary>Creates the endpoint, or returns the existing one. Continues an interrupted run.</summary>
    /// <param name="address">The endpoint's address; null for an unused loopback address.</param>
    /// <param name="region">The region's name, in the form that AWS uses.</param>
    /// <param name="plainHttp">Whether to serve without TLS. This is possible only on a loopback address.</param>
    /// <param name="names">Other names and addresses for the certificate, in the form of <see cref="EndpointRecord.Names"/>.</param>
    public EndpointRecord Run(
        IPAddress? address = null,
        int port = EndpointRecord.DefaultPort,
        string region = EndpointRecord.DefaultRegion,
        bool plainHttp = false,
        string? names = null
    )
    {
        return _files.Read() ?? Make(address, port, region, plainHttp, names);
    }

    /// <summary>Issues a new certificate for the endpoint, signed by the CA that the servers of its KMS share.</summary>
    /// <param name="names">Other names and addresses, in the form of <see cref="EndpointRecord.Names"/>. Null to keep the current ones.</param>
    /// <exception cref="DeploymentException">There is no endpoint.</exception>
    public EndpointRecord Certify(string? names)
    {
        var record = _files.Read() ?? throw new DeploymentException($"{layout.Root} has no endpoint for AWS's clients.");
        record = record with { Names = names ?? record.Names };
        var authority = new EndpointAuthority(layout, _files);
        authority.CreateMissing(time.GetUtcNow());
        authority.Issue(record.Listens.Address, record.AllNames, time.GetUtcNow());
        _files.Write(record);
        return record;
    }

    /// <summary>Sets the web pages that may call the endpoint. They replace those that were allowed before.</summary>
    /// <param name="origins">Results of <see cref="Aws.Serving.WebOrigins.Parse"/>.</param>
    /// <exception cref="DeploymentException">There is no endpoint.</exception>
    public EndpointRecord AllowOrigins(IReadOnlyList<string> origins)
    {
        var record = _files.Read() ?? throw new DeploymentException($"{layout.Root} has no endpoint for AWS's clients.");
        record = record with { Origins = origins.Count == 0 ? null : string.Join(',', origins.Distinct()) };
        _files.Write(record);
        return record;
    }

    /// <summary>The CA that signs the endpoint's certificate: its certificate and private key in PEM. Null if there is no CA yet.</summary>
    public string? Authority => new EndpointAuthority(layout, _files).Text;

    /// <summary>Writes the CA to its own files, which endpoints of earlier releases do not have.</summary>
    public void KeepAuthority()
    {
        if (_files.Exist)
        {
            new EndpointAuthority(layout, _files).CreateMissing(time.GetUtcNow());
        }
    }

    /// <summary>Replaces the CA by the CA of the other servers of the KMS.</summary>
    /// <param name="authority">The CA, in the form of <see cref="Authority"/>.</param>
    /// <param name="isNew">Whether this server has just joined the others. It then gets a new certificate. Otherwise the endpoint already has clients, and
    /// keeps its certificate until an administrator renews it.</param>
    public void TakeAuthority(string authority, bool isNew)
    {
        new EndpointAuthority(layout, _files).Replace(authority);
        if (isNew)
        {
            Certify(null);
        }
    }

    /// <summary>
    /// Takes over the endpoint of another deployment, whose files are already in place. If its address is free on this machine, the endpoint keeps it, so that
    /// clients can continue without a change. Otherwise it gets another address.
    /// </summary>
    /// <param name="address">The new address, if clients on other machines can't use the old one; null for a loopback address.</param>
    /// <param name="isWhereItWas">Whether the endpoint has kept its address.</param>
    internal EndpointRecord Adopt(IPAddress? address, out bool isWhereItWas)
    {
        var record = _files.Read();
        if (record is { PlainHttp: true } && address is not null && !IPAddress.IsLoopback(address))
        {
            address = null;
        }

        isWhereItWas =
            record is not null
            && HsmAddress.TryBind(record.Listens.Address, record.Port) is null
            && (address is null || address.Equals(record.Listens.Address) || !IPAddress.IsLoopback(record.Listens.Address));
        if (record is null || !isWhereItWas)
        {
            return Make(
                address,
                record?.Port ?? EndpointRecord.DefaultPort,
                record?.Region ?? EndpointRecord.DefaultRegion,
                record?.PlainHttp ?? false,
                record?.Names,
                record?.Origins
            );
        }

        new KmipSetup(layout, time).MoveTo(record.Listens.Address);
        EndpointEnvironment.Write(layout);
        return record;
    }

    private EndpointRecord Make(IPAddress? address, int port, string region, bool plainHttp, string? names, string? origins = null)
    {
        address ??= HsmAddress.Choose(DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Address).ToHashSet(), port, EndpointRecord.MetricsPort);
        if (plainHttp && !IPAddress.IsLoopback(address))
        {
            throw new DeploymentException(
                $"{address} is not a loopback address: without TLS, others on the network could read what clients send.",
                Problem.AddressUnusable
            );
        }

        layout.Create();
        Directory.CreateDirectory(_files.Folder, PrivateFile.OwnerOnlyDirectory);
        var now = time.GetUtcNow();
        using (var identities = new IdentityStore(_files.Folder))
        {
            identities.Change(record => WithAdministrator(record, now));
        }

        var record = new EndpointRecord(EndpointRecord.CurrentFormat, address.ToString(), port, region, plainHttp) { Names = names, Origins = origins };
        var authority = new EndpointAuthority(layout, _files);
        authority.CreateMissing(now);
        authority.Issue(address, record.AllNames, now);
        new KmipSetup(layout, time).MoveTo(address);
        _files.Write(record);
        EndpointEnvironment.Write(layout);
        return record;
    }

    private static IdentityRecord WithAdministrator(IdentityRecord record, DateTimeOffset now)
    {
        var account = record.Accounts[0];
        if (record.Users.Any(user => user.Account == account && user.Name == Administrator))
        {
            return record;
        }

        record = record.WithUser(account, Administrator, now);
        record = record.WithPolicy(record.Find(account, Administrator), new UserPolicy("everything", Everything));
        return record.WithKey(record.Find(account, Administrator), UniqueId.AccessKey(now));
    }
}
