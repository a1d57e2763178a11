namespace Strongroom.Deployment.Etcd;

/// <summary>How HSMs connect to an etcd.</summary>
/// <param name="Endpoints">HOST:PORT of each member.</param>
/// <param name="Ca">A PEM file with the CA of the members.</param>
/// <param name="Certificate">A PEM file with this machine's client certificate.</param>
/// <param name="Key">A PEM file with the certificate's private key.</param>
public sealed record EtcdAccess(IReadOnlyList<string> Endpoints, string Ca, string Certificate, string Key)
{
    /// <summary>The value of <c>store</c> in the HSMs' hsm.json. See docs/reference/configuration.md.</summary>
    public string StoreOf(ClusterId cluster) =>
        $"etcd://{string.Join(',', Endpoints)}/{cluster.Value}?ca={Escape(Ca)}&cert={Escape(Certificate)}&key={Escape(Key)}";

    /// <summary>The reverse of <see cref="StoreOf"/>. Returns null if the location has another form.</summary>
    internal static EtcdAccess? Parse(string location)
    {
        if (location.Split('?', 2) is not [var address, var query] || address.Split('/') is not [_, _, var members, _])
        {
            return null;
        }

        return (File("ca="), File("cert="), File("key=")) is ({ } ca, { } certificate, { } key) ? new(members.Split(','), ca, certificate, key) : null;

        string? File(string name) =>
            query.Split('&').FirstOrDefault(part => part.StartsWith(name, StringComparison.Ordinal)) is { } found
                ? Uri.UnescapeDataString(found[name.Length..])
                : null;
    }

    private static string Escape(string path) => path.Replace("%", "%25", StringComparison.Ordinal).Replace("&", "%26", StringComparison.Ordinal);
}
