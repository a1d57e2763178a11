using System.Net;
using System.Text;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.Deployment.Servers.XksServing;

/// <summary>Sets up the proxy through which AWS KMS uses the keys of a cluster.</summary>
public sealed class XksSetup(Layout layout, TimeProvider time)
{
    public static XksFile FileOf(Layout layout) => new(FolderOf(layout));

    internal static string FolderOf(Layout layout) => Path.Combine(layout.Root, "xks");

    /// <summary>Checks and stores the settings, and starts the proxy. Existing key stores are kept.</summary>
    /// <param name="askPassword">Returns the password of the crypto user. It is called after all other checks.</param>
    public async Task<XksRecord> ServeAsync(XksProxyOptions wanted, Func<byte[]> askPassword, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(wanted.Cluster);
        if (!IPEndPoint.TryParse(wanted.Listen, out var listens) || listens.Port == 0)
        {
            throw new RefusalException($"'{wanted.Listen}' is not an IP address and port, e.g. 0.0.0.0:443.");
        }

        var certificate = Path.GetFullPath(wanted.Certificate);
        var key = Path.GetFullPath(wanted.Key);
        var (authority, _) = MergeClientSettings(FileOf(layout).Read(), wanted.ClientAuthority, wanted.ClientName);
        ServerInputs.CheckProxyCertificates(certificate, key, authority);
        ListenAddress.RequireFree(listens, FileOf(layout).Read()?.Listens);
        var password = askPassword();
        await using (var client = await clusters.ConnectAsync(cluster, cancel))
        {
            await client.LoginAsync(UserType.User, wanted.User, password, cancel); // Only checks the password.
        }

        ServiceUnit.LendToServers(layout, wanted.ClientAuthority is { Length: > 0 } ? [certificate, key, authority!] : [certificate, key]);
        new EndpointFiles(layout).CreateFolder(); // So the servers can read the records before the first key store is added.
        var served = FileOf(layout)
            .Change(old =>
            {
                var clients = MergeClientSettings(old, wanted.ClientAuthority, wanted.ClientName);
                return new XksRecord(
                    XksRecord.CurrentFormat,
                    cluster.Cluster,
                    listens.ToString(),
                    certificate,
                    key,
                    wanted.User,
                    Encoding.UTF8.GetString(password)
                )
                {
                    ClientAuthority = clients.Authority,
                    ClientName = clients.Name,
                    Said = time.GetUtcNow(),
                };
            });
        await new SupervisorControl(layout, time).StartAsync(cancel);
        return served;
    }

    internal static bool IsOn(Layout layout) => FileOf(layout).Read() is not null;

    /// <summary>Moves the proxy to a restored endpoint's new address, if the proxy listened on the old one.</summary>
    internal void Move(IPAddress from, IPAddress to)
    {
        var listens = FileOf(layout).Read() is { } proxy ? IPEndPoint.Parse(proxy.Listens) : null;
        if (listens is not null && listens.Address.Equals(from))
        {
            FileOf(layout).Change(old => old! with { Listens = new IPEndPoint(to, listens.Port).ToString() });
        }
    }

    /// <summary>Returns the CA and the name that client certificates must have. "" removes a value, and null keeps the
    /// old one. Otherwise a command that only sets a new password would open the proxy to everybody.</summary>
    internal static (string? Authority, string? Name) MergeClientSettings(XksRecord? old, string? authority, string? name)
    {
        var newAuthority = authority switch
        {
            null => old?.ClientAuthority,
            "" => null,
            _ => Path.GetFullPath(authority),
        };
        var newName = name ?? (authority is "" ? null : old?.ClientName);
        if (newAuthority is null && newName is { Length: > 0 })
        {
            throw new RefusalException("--client-name needs --client-authority: without an authority, no client certificate is asked for.");
        }

        return (newAuthority, newName is "" ? null : newName);
    }
}
