using System.Security.Cryptography;

namespace Strongroom.WebConsole.Serving;

/// <summary>The style sheets, the script and the icon. Their addresses contain a hash, so browsers can cache them for ever.</summary>
internal static class Assets
{
    private static readonly Dictionary<string, (string Address, Download File)> All = new[]
    {
        Read("console.css", "text/css; charset=utf-8"),
        Read("activity.css", "text/css; charset=utf-8"),
        Read("keys.css", "text/css; charset=utf-8"),
        Read("overview.css", "text/css; charset=utf-8"),
        Read("console.js", "text/javascript; charset=utf-8"),
        Read("icon.svg", "image/svg+xml"),
    }.ToDictionary(asset => asset.File.Name);

    public static IEnumerable<string> StyleSheets => All.Keys.Where(name => name.EndsWith(".css", StringComparison.Ordinal)).Select(AddressOf);

    public static string AddressOf(string name) => All[name].Address;

    public static Download? Find(string path) => All.GetValueOrDefault(path).File;

    private static (string Address, Download File) Read(string name, string type)
    {
        using var resource = typeof(Assets).Assembly.GetManifestResourceStream(name)!;
        var content = new byte[resource.Length];
        resource.ReadExactly(content);
        var version = Convert.ToHexStringLower(SHA256.HashData(content))[..12];
        return ($"{name}?v={version}", new Download(name, type, content));
    }
}
