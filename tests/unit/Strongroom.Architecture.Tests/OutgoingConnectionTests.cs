using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>HSMs and servers connect through Outgoing, which resolves names and reads certificates again for each connection.</summary>
public sealed partial class OutgoingConnectionTests
{
    [Fact]
    public void Only_Outgoing_resolves_names_and_creates_clients()
    {
        var found =
            from folder in (string[])["shared", "hsm", "services", "manage", "programs/Strongroom.AdminCli"]
            from source in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src", folder), "*.cs", SearchOption.AllDirectories)
            where Connecting().IsMatch(File.ReadAllText(source))
            select Path.GetFileNameWithoutExtension(source);

        Assert.Equal(["Outgoing"], found);
    }

    [GeneratedRegex(
        @"\bDns\.GetHost(Addresses|Entry)|new (SocketsHttpHandler|HttpClientHandler|TcpClient|SslStream)\b|new HttpClient\(\)|(HttpClient|SocketsHttpHandler) \w+(\(\) =>| =)\s+new\(\)"
    )]
    private static partial Regex Connecting();
}
