using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Deployment.Machines.Etcd.Configuration;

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
        // The form is etcd://MEMBERS/CLUSTER?ca=PATH&cert=PATH&key=PATH.
        if (location.Split('?', 2) is not [var address, var query] || address.Split('/') is not [_, _, var members, _])
        {
            return null;
        }

        if (FindPath("ca=") is { } ca && FindPath("cert=") is { } certificate && FindPath("key=") is { } key)
        {
            return new(members.Split(','), ca, certificate, key);
        }

        return null;

        string? FindPath(string name)
        {
            var option = query.Split('&').FirstOrDefault(part => part.StartsWith(name, StringComparison.Ordinal));
            return option is null ? null : Uri.UnescapeDataString(option[name.Length..]);
        }
    }

    public static string[] ParseEndpoints(string list) => [.. list.Split(',').Select(ParseEndpoint)];

    /// <summary>Returns the etcd that a file of answers names, after the same checks as for the options.</summary>
    internal static EtcdAccess Check(IReadOnlyList<string> endpoints, string ca, string certificate, string key)
    {
        if (EtcdCertificates.FindMissing(ca, certificate, key) is { } missing)
        {
            throw new RefusalException($"There is no file {missing}, which \"etcd\" names.", "docs/operate/etcd.md shows how to create certificates for etcd.");
        }

        return new(ParseEndpoints(string.Join(',', endpoints)), ca, certificate, key);
    }

    // Checks HOST:PORT, which may begin with https://, and returns it without that prefix.
    private static string ParseEndpoint(string endpoint)
    {
        const string Tls = "https://";
        var member = (endpoint.StartsWith(Tls, StringComparison.Ordinal) ? endpoint[Tls.Length..] : endpoint).Trim().TrimEnd('/');
        if (endpoint.StartsWith("http://", StringComparison.Ordinal))
        {
            throw new RefusalException(
                $"{endpoint} has no TLS. The HSMs use etcd only over TLS with client certificates.",
                "docs/operate/etcd.md shows how to set up etcd with TLS."
            );
        }

        var hasNoPath = Uri.TryCreate($"{Tls}{member}/", UriKind.Absolute, out var uri) && uri.PathAndQuery == "/";
        if (hasNoPath && member.EndsWith($":{uri!.Port}", StringComparison.Ordinal))
        {
            return member;
        }

        throw new RefusalException($"'{endpoint}' is not the address of an etcd member.", "Write HOST:PORT, for example 10.0.0.1:2379.");
    }

    internal static string Escape(string path) => path.Replace("%", "%25", StringComparison.Ordinal).Replace("&", "%26", StringComparison.Ordinal);
}
