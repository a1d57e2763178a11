namespace Strongroom.Store.Etcd;

/// <summary>
/// Where a cluster's records are stored, as written in hsm.json: <c>etcd://HOST:PORT,HOST:PORT,…/NAME?ca=FILE&amp;cert=FILE&amp;key=FILE</c>.
/// </summary>
/// <param name="Members">HOST:PORT of each member of etcd, in the order in which they are tried.</param>
/// <param name="Name">The beginning of all keys of the cluster in etcd. With different names, several clusters can share an etcd.</param>
/// <param name="Ca">PEM file with the CA that signed the members' certificates.</param>
/// <param name="Certificate">PEM file with this HSM's client certificate, followed by intermediate certificates.</param>
/// <param name="Key">PEM file with the private key of this certificate.</param>
internal sealed record EtcdLocation(IReadOnlyList<string> Members, string Name, string Ca, string Certificate, string Key)
{
    public const string Scheme = "etcd://";

    private const int MaxNameLength = 64;
    private const string Form = "etcd://HOST:2379,HOST:2379,HOST:2379/NAME?ca=FILE&cert=FILE&key=FILE";

    /// <summary>The socket of the gate through which all calls go. Then this process reads none of the three files. Null: it connects by itself.</summary>
    public string? GateSocket { get; init; }

    /// <exception cref="StoreException">The location is not valid. The message explains what is wrong and shows the correct form.</exception>
    public static EtcdLocation Parse(string location)
    {
        if (!location.StartsWith(Scheme, StringComparison.Ordinal))
        {
            throw new StoreException($"etcd is used only over TLS with client certificates, never over plain HTTP. In place of {location}, write {Form}");
        }
        var queryStart = location.IndexOf('?', StringComparison.Ordinal);
        var address = location[Scheme.Length..(queryStart < 0 ? location.Length : queryStart)];
        var slash = address.IndexOf('/', StringComparison.Ordinal);
        var name = slash < 0 ? "" : address[(slash + 1)..];
        var hasValidLetters = name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');
        if (name.Length is 0 or > MaxNameLength || !hasValidLetters)
        {
            throw Invalid($"the name behind the addresses takes 1 to {MaxNameLength} letters, digits, '-', '_' and '.'");
        }
        var members = address[..slash].Split(',');
        if (members.FirstOrDefault(member => !IsAddress(member)) is { } wrong)
        {
            throw Invalid($"'{wrong}' is not HOST:PORT");
        }
        var parameters = queryStart < 0 ? [] : location[(queryStart + 1)..].Split('&');
        var pairs = parameters.Select(parameter => parameter.Split('=', 2)).ToList(); // each is [name, path]
        if (pairs.FirstOrDefault(pair => pair[0] is not ("ca" or "cert" or "key")) is { } unknown)
        {
            throw Invalid($"'{unknown[0]}' is not known; there are ca, cert and key");
        }
        return new(members, name, FindPath("ca"), FindPath("cert"), FindPath("key"));

        string FindPath(string field) =>
            pairs.Where(pair => pair[0] == field && pair.Length == 2).Select(pair => Uri.UnescapeDataString(pair[1])).ToList() switch
            {
                [var path] when Path.IsPathFullyQualified(path) => path,
                [var path] => throw Invalid($"{field} must be the whole path of a file, not '{path}'"),
                [] => throw Invalid($"{field} is missing; etcd is used only over TLS with client certificates"),
                _ => throw Invalid($"{field} occurs twice"),
            };

        StoreException Invalid(string what) => new($"the store {location}: {what}. The form is: {Form}");
    }

    /// <summary>The location without the files, for messages.</summary>
    public override string ToString() => $"{Scheme}{string.Join(',', Members)}/{Name}";

    /// <summary>Whether a text has the form HOST:PORT.</summary>
    public static bool IsAddress(string member) =>
        Uri.TryCreate($"https://{member}/", UriKind.Absolute, out var uri)
        && uri is { PathAndQuery: "/", UserInfo: "" }
        && member.EndsWith($":{uri.Port}", StringComparison.Ordinal);
}
