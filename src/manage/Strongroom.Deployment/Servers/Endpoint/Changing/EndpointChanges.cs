using System.Net;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.Deployment.Servers.Endpoint.Changing;

/// <summary>Checks an admin's changes of the endpoint, and puts them into effect. <see cref="EndpointSetup"/> writes the files.</summary>
public sealed class EndpointChanges(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <summary>Creates the endpoint, and waits until it serves.</summary>
    /// <param name="address">Null: an unused loopback address.</param>
    public async Task CreateAsync(string? address, int port, string region, bool plainHttp, string[] names, CancellationToken cancel)
    {
        if (new EndpointFiles(layout).Read() is { } existing)
        {
            throw new RefusalException(
                $"{layout.Root} already has an endpoint: {existing.Url}, region {existing.Region}.",
                "To create another one, delete the file endpoint/endpoint.json. Users and access keys are kept."
            );
        }

        if (!RegionName.IsValid(region))
        {
            throw new RefusalException($"'{region}' is not a valid region. Use a name like those of AWS, such as {EndpointRecord.DefaultRegion}.");
        }

        if (port is < 1 or > ushort.MaxValue)
        {
            throw new RefusalException($"A port is a number from 1 to {ushort.MaxValue}.");
        }

        IPAddress? ip = null;
        if (address is not null && !IPAddress.TryParse(address, out ip))
        {
            throw new RefusalException($"'{address}' is not an IP address.");
        }

        // Plain HTTP needs no check here, because CreateIfMissing then accepts only loopback addresses.
        if (ip is not null && !plainHttp)
        {
            ListenAddress.RequireOwn(ip);
        }

        new EndpointSetup(layout, time).CreateIfMissing(ip, port, region, plainHttp, JoinNames(names));
        await new SupervisorControl(layout, time).StartAsync(cancel);
        await EndpointStart.WaitAsync(layout, progress, time, cancel);
    }

    /// <summary>Gives this machine's endpoint a certificate from another CA. The arguments are files in PEM.</summary>
    public void Install(string certificate, string key, string authority)
    {
        var files = new EndpointFiles(layout);
        var ownCertificate = new OwnCertificate(certificate, key, authority, files.Read() ?? throw EndpointFiles.NoEndpointRefusal(layout), time.GetUtcNow());
        using var heldLock = files.TakeLock();
        new EndpointAuthority(files).Install(ownCertificate);
        progress.Done("this machine's endpoint, console, Vault API and KMIP use the certificate for new connections");
        progress.Line($"Clients verify it with {files.Authority}.");
    }

    /// <summary>Keeps a routine renewal from replacing an installed certificate with one that clients may not trust.</summary>
    public void RequireBuiltIn()
    {
        if (new EndpointFiles(layout).HasInstalledCertificate)
        {
            throw new RefusalException(
                "The endpoint has a certificate from your own CA.",
                "Renew it with `strongroom endpoint certificate install`. To return to the built-in CA, add --built-in."
            );
        }
    }

    /// <summary>Issues a new certificate. Without names, the certificate keeps its present ones.</summary>
    /// <param name="replacesAuthority">Whether a new CA, with a new key, signs it.</param>
    public async Task CertifyAsync(string[] names, bool replacesAuthority, CancellationToken cancel)
    {
        var files = new EndpointFiles(layout);
        if (!files.Exist)
        {
            throw EndpointFiles.NoEndpointRefusal(layout);
        }

        var authorityBefore = files.HasAuthority ? files.ReadAuthority() : "";
        var joinedNames = JoinNames(names);
        if (replacesAuthority)
        {
            new EndpointAuthority(files).Create(time.GetUtcNow());
        }

        var record = new EndpointSetup(layout, time).Certify(joinedNames);
        await new SupervisorControl(layout, time).StartAsync(cancel);
        progress.Done($"the endpoint has a new certificate for {string.Join(", ", record.AllNames.Prepend(record.Address))}");
        var authorityAfter = files.ReadAuthority();
        var fingerprint = EndpointAuthority.FingerprintOf(authorityAfter);
        progress.Line($"Clients verify it with {files.Authority}.");
        progress.Line($"SHA-256 fingerprint of the CA: {fingerprint}");
        if (authorityAfter.Trim() != authorityBefore.Trim())
        {
            progress.Warning(
                "The CA in this file has changed. Copy the file to the clients on other machines. For clients with a bundle, use `strongroom bundle create` instead."
            );
        }

        if (replacesAuthority && new KmsFiles(layout).Read() is { IsShared: true })
        {
            progress.Done("the new CA is in the KMS's records, and each running KMS server gets it within a second");
            progress.Line("The other servers keep their old certificates until you run this on their machines. It must print the same fingerprint:");
            progress.Command(OwnCommand.Elsewhere(layout.Root, "endpoint certificate renew"));
        }
    }

    // Returns null if no name was given.
    private static string? JoinNames(string[] names)
    {
        foreach (var name in names)
        {
            var host = name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name;
            if (Uri.CheckHostName(host) == UriHostNameType.Unknown)
            {
                throw new RefusalException($"'{name}' is neither a DNS name nor an IP address.");
            }
        }

        return names.Length == 0 ? null : string.Join(',', names);
    }
}
