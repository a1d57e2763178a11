using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.XksServing;

namespace Strongroom.Deployment.Servers.Endpoint.Certifying;

/// <summary>Creates a deployment's endpoint for AWS's APIs. The endpoint serves after the supervisor has reloaded.</summary>
public sealed class EndpointSetup(Layout layout, TimeProvider time)
{
    private const string AllowAllPolicy = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"*","Resource":"*"}]}""";
    private readonly EndpointFiles _files = new(layout);

    private EndpointAuthority Authority => new(_files);

    /// <summary>Whether quickstart has created a customer's CA here. This CA then signs the endpoint's certificate.</summary>
    public bool HasAuthority => _files.HasCustomerAuthority;

    /// <summary>Creates the endpoint, or returns the existing one. Continues an interrupted run.</summary>
    /// <param name="address">The endpoint's address; null for an unused loopback address.</param>
    /// <param name="plainHttp">Whether to serve without TLS. This is possible only on a loopback address.</param>
    /// <param name="names">Other names and addresses for the certificate, in the form of <see cref="EndpointRecord.Names"/>.</param>
    public EndpointRecord CreateIfMissing(
        IPAddress? address = null,
        int port = EndpointRecord.DefaultPort,
        string region = EndpointRecord.DefaultRegion,
        bool plainHttp = false,
        string? names = null
    ) => _files.Read() ?? Create(address, port, region, plainHttp, names);

    /// <summary>Issues a new certificate for the endpoint, signed by the CA that the servers of its KMS share.</summary>
    /// <param name="names">Other names and addresses, in the form of <see cref="EndpointRecord.Names"/>. The other machines add them too. Null keeps the current ones.</param>
    /// <exception cref="RefusalException">There is no endpoint.</exception>
    public EndpointRecord Certify(string? names)
    {
        RequireEndpoint();
        ShareSetting(Setting.EndpointNames, names);
        Authority.Prepare(time.GetUtcNow());
        return Change(record => IssueCertificate(names is null ? record : record with { Names = names, IsOfDrill = false }));
    }

    /// <summary>Sets the web pages that may call the endpoint. They replace those that were allowed before.</summary>
    /// <param name="origins">Results of <see cref="Aws.Serving.WebOrigins.Parse"/>.</param>
    /// <exception cref="RefusalException">There is no endpoint.</exception>
    public EndpointRecord AllowOrigins(IReadOnlyList<string> origins)
    {
        RequireEndpoint();
        ShareSetting(Setting.EndpointOrigins, string.Join(',', origins.Distinct()));
        return Change(WithSharedOrigins);
    }

    /// <summary>Gives the endpoint another address, and a certificate for it.</summary>
    /// <param name="keepsCertificate">True to issue no certificate. The operator must then install one.</param>
    internal EndpointRecord Move(IPAddress address, bool keepsCertificate = false) =>
        Change(record =>
        {
            var moved = record with { Address = address.ToString() };
            return keepsCertificate ? moved : IssueCertificate(moved);
        });

    /// <summary>Marks that the endpoint needs a certificate from the CA of the KMS servers that it joins.</summary>
    public void MarkAwaitsCertificate() => Change(record => record with { AwaitsCertificate = true });

    /// <summary>Adds names to this machine's certificate. It needs no running KMS, and keeps a certificate from another CA.</summary>
    public void AddNames(IReadOnlyList<string> names) => Change(record => TryUseNames(record, [.. record.AllNames.Union(names)]) ?? record);

    /// <summary>Like <see cref="AddNames"/>, but also removes the names that the Helm chart no longer lists, unless an operator has shared them.</summary>
    public void SetChartNames(IReadOnlyList<string> names) =>
        Change(record =>
        {
            var removed = (record.ChartNames?.Split(',') ?? []).Except(names).Except(ReadSharedNames());
            var named = TryUseNames(record, [.. record.AllNames.Except(removed).Union(names)]);

            // Without a new certificate, keep the chart's earlier names, so that the next start can still remove them.
            return named is null ? record : named with { ChartNames = string.Join(',', names) };
        });

    /// <summary>Brings the endpoint's certificate, its origins and DIR/env up to date with the deployment's records. This changes no record.</summary>
    public void SyncWithRecords()
    {
        if (!_files.Exist || Authority.Pem is null)
        {
            return;
        }

        Change(record =>
        {
            var local = _files.Records.Local;
            var sharedNames = ReadSharedNames();
            var lacksNames = sharedNames.Except(record.AllNames).Any();
            var withSharedNames = lacksNames ? record with { Names = string.Join(',', record.AllNames.Union(sharedNames)) } : record;

            // After `--new-ca` on another machine, this endpoint keeps its certificate until its clients have the new CA.
            var hasNewNames = withSharedNames != record;
            var needsCertificate = record.AwaitsCertificate ? local.Revision > 0 : hasNewNames && Authority.IsInUse;
            if (needsCertificate)
            {
                var certified = Authority.HasInstalled(record.Address) ? record : IssueCertificate(withSharedNames);
                record = certified with { AwaitsCertificate = false };
            }

            Authority.AddRsa(record, time.GetUtcNow());
            return WithSharedOrigins(record);
        });
    }

    /// <summary>Takes over another deployment's endpoint, whose files are in place, and creates no user. It keeps the
    /// address if that is free on this machine, so that clients need no change.</summary>
    /// <param name="address">The new address, if clients on other machines can't use the old one; null for a loopback address.</param>
    /// <param name="isTrial">A trial must not answer production's clients, so it keeps only a loopback address.</param>
    /// <param name="isWhereItWas">Whether the endpoint has kept its address.</param>
    /// <param name="heldBack">The other deployment's endpoint.json, if it is not in place.</param>
    internal EndpointRecord Adopt(IPAddress? address, bool isTrial, out bool isWhereItWas, EndpointRecord? heldBack = null)
    {
        // An interrupted run has chosen the address, and the servers may use it already.
        if (heldBack is not null && _files.Read() is { } adopted)
        {
            isWhereItWas = adopted.Address == heldBack.Address;
            EndpointEnvironment.Write(layout);
            return adopted;
        }

        var record = heldBack ?? _files.Read();
        if (record is { PlainHttp: true } && address is not null && !IPAddress.IsLoopback(address))
        {
            address = null; // An endpoint without TLS gets only a loopback address.
        }

        bool MayKeep(IPAddress former)
        {
            var isAcceptable = IPAddress.IsLoopback(former) ? address is null : !isTrial;
            return former.Equals(address) || isAcceptable;
        }

        var isFree = record is not null && HsmAddress.FindBindError(record.Listens.Address, record.Port) is null;
        isWhereItWas = isFree && MayKeep(record!.Listens.Address);
        const int Port = EndpointRecord.DefaultPort;
        var moved = record ?? new(EndpointRecord.CurrentFormat, AddressFor(Port), Port, EndpointRecord.DefaultRegion, PlainHttp: false);
        if (record is not null && !isWhereItWas)
        {
            moved = record with { Address = AddressFor(record.Port) };
            new XksSetup(layout, time).Move(record.Listens.Address, moved.Listens.Address);
        }

        _files.CreateFolder();

        // Without the records, the CA is unknown. The right certificate must then wait for the KMS.
        var hasAuthority = Authority.Pem is not null;
        moved = moved with { AwaitsCertificate = moved.AwaitsCertificate || !hasAuthority, IsOfDrill = isTrial, ChartNames = null };
        using var heldLock = _files.TakeLock();
        var needsCertificate = record is null || (hasAuthority && !isWhereItWas);
        _files.Write(needsCertificate ? IssueCertificate(moved) : moved);
        EndpointEnvironment.Write(layout);
        return moved;

        string AddressFor(int port) => (address ?? ChooseAddress(port)).ToString();
    }

    private IPAddress ChooseAddress(int port) =>
        HsmAddress.Choose(DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Address).ToHashSet(), port, EndpointRecord.MetricsPort);

    private EndpointRecord Create(IPAddress? address, int port, string region, bool plainHttp, string? names)
    {
        address ??= ChooseAddress(port);
        if (plainHttp && !IPAddress.IsLoopback(address))
        {
            throw new RefusalException(
                $"{address} is not a loopback address: without TLS, others on the network could read what clients send.",
                Problem.AddressUnusable
            );
        }

        layout.Create();
        var now = time.GetUtcNow();
        var identities = _files.Records.Read().Identities();

        // WithAdministrator returns its argument if there is nothing to add.
        var hasAdministrator = identities is not null && ReferenceEquals(WithAdministrator(identities, now), identities);
        if (!hasAdministrator)
        {
            _files.Identities.Change(record => WithAdministrator(record, now));
        }

        Authority.Prepare(now);
        if (_files.Records.Local.Home != RecordHome.SharedKms)
        {
            ShareSetting(Setting.EndpointNames, names);
        }

        using var heldLock = _files.TakeLock();
        var record = new EndpointRecord(EndpointRecord.CurrentFormat, address.ToString(), port, region, plainHttp) { Names = names };
        record = WithSharedOrigins(IssueCertificate(record));
        _files.Write(record);
        EndpointEnvironment.Write(layout);
        return record;
    }

    private EndpointRecord RequireEndpoint() => _files.Read() ?? throw new RefusalException($"{layout.Root} has no endpoint for AWS's clients.");

    private string[] ReadSharedNames() => Setting.Read(_files.Records.Read(), Setting.EndpointNames)?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];

    // Sets the names, and issues a certificate if they change, unless the endpoint still awaits one.
    // Returns null if a new certificate is needed, but the present one is from another CA.
    private EndpointRecord? TryUseNames(EndpointRecord record, string[] names)
    {
        if (record.AllNames.ToHashSet().SetEquals(names))
        {
            return record;
        }

        var named = record with { Names = string.Join(',', names) };
        if (record.AwaitsCertificate)
        {
            return named;
        }

        return Authority.Pem is not null && Authority.IsInUse ? IssueCertificate(named) : null;
    }

    private void ShareSetting(string setting, string? value)
    {
        if (value is not null)
        {
            _files.Records.Change(all => Setting.Write(all, setting, value));
        }
    }

    private EndpointRecord Change(Func<EndpointRecord, EndpointRecord> change)
    {
        using var heldLock = _files.TakeLock();
        var before = RequireEndpoint();
        var after = change(before);
        if (after != before)
        {
            _files.Write(after);
        }

        EndpointEnvironment.Write(layout);
        return after;
    }

    private EndpointRecord IssueCertificate(EndpointRecord record)
    {
        Authority.Issue(record.Listens.Address, record.AllNames, time.GetUtcNow());
        return record;
    }

    private EndpointRecord WithSharedOrigins(EndpointRecord record) =>
        Setting.Read(_files.Records.Read(), Setting.EndpointOrigins) is { } origins ? record with { Origins = origins is "" ? null : origins } : record;

    private static IdentityRecord WithAdministrator(IdentityRecord record, DateTimeOffset now)
    {
        var account = record.Accounts[0];
        if (record.Users.Any(user => user.Account == account && user.Name == EndpointFiles.Administrator))
        {
            return record;
        }

        record = record.WithUser(account, EndpointFiles.Administrator, now);
        record = record.WithPolicy(record.FindUser(account, EndpointFiles.Administrator), new UserPolicy("everything", AllowAllPolicy));
        return record.WithKey(record.FindUser(account, EndpointFiles.Administrator), UniqueId.NewAccessKey(now));
    }
}
