using System.Globalization;
using System.Text.Json;
using Strongroom.CloudHsmCli.Logging;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>
/// The configured clusters, from the file in $STRONGROOM_CLI_CONFIG, or from cloudhsm-cli.cfg in the data folder. Two formats are supported:
/// - that of CloudHSM: {"clusters":[{"type":"hsm1","cluster":{"hsm_ca_file":…,"servers":[…]}}]}. configure-cli adds the key pin to it.
/// - that of the PKCS#11 library: {"clusters":[{"cluster_id":…,"ca_file":…,"cluster_key_sha256":…,"hsms":[…]}]}.
/// </summary>
internal sealed class CliConfiguration(string path, IReadOnlyList<ClusterConfiguration> clusters)
{
    public const string Variable = "STRONGROOM_CLI_CONFIG";
    private const int MaxSize = 1 << 20;
    private const int MaxClusters = 64;
    private const int MaxHsms = 64;

    public IReadOnlyList<ClusterConfiguration> Clusters { get; } = clusters;

    /// <summary>The settings of this program's log. Null if it does not write one.</summary>
    public LogSettings? Log { get; private init; }

    public static CliConfiguration Load(Func<string, string?> environment)
    {
        var path = environment(Variable) is { Length: > 0 } given ? given : Component.Cli.DefaultPath;
        if (!File.Exists(path))
        {
            throw new CommandRefusedException(
                $"There is no configuration {path}. Create it with: configure-cli -a ADDRESS --hsm-ca-cert FILE (or name another file in {Variable})"
            );
        }

        if (OperatingSystem.IsWindows())
        {
            WindowsDataFolder.Check(path);
        }

        if (new FileInfo(path).Length > MaxSize)
        {
            throw new CommandRefusedException($"The configuration {path} is larger than {MaxSize} bytes");
        }

        try
        {
            var document = SavedJson.ReadNode(path);
            var clusters = document?["clusters"]?.AsArray() ?? throw new JsonException("it has no \"clusters\"");
            if (clusters.Count is 0 or > MaxClusters)
            {
                throw new JsonException($"it has {clusters.Count} clusters; 1 to {MaxClusters} are possible");
            }

            var entries = clusters.Select(entry => entry ?? throw new JsonException("a cluster is null"));
            var configured = entries.Select(entry => ReadWithLearnedFile(path, entry));
            return new CliConfiguration(path, [.. configured]) { Log = LogSettings.Of(document!) };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or InvalidDataException)
        {
            throw new CommandRefusedException($"The configuration {path} is not usable: {e.Message}", e);
        }
    }

    /// <summary>Returns the cluster with this id. If the id is null, returns the only cluster.</summary>
    public ClusterConfiguration Find(string? id)
    {
        if (id is null)
        {
            var names = Clusters.Select(cluster => cluster.ClusterId ?? $"({cluster.Hsms[0].Host}, without cluster_id)");
            return Clusters.Count == 1
                ? Clusters[0]
                : throw new CommandRefusedException($"Several clusters are configured; choose one by --cluster-id: {string.Join(", ", names)}");
        }

        // The only cluster may have no id in the file. Give it this id, so that the client refuses other clusters.
        if (Clusters is [{ ClusterId: null } only])
        {
            return only with { ClusterId = id };
        }

        var named = Clusters.FirstOrDefault(cluster => cluster.ClusterId == id);
        return named ?? throw new CommandRefusedException($"{path} has no cluster {id}");
    }

    // Reads a cluster. Clients save newer key pins and HSM addresses in its learned_file, and those take precedence.
    private static ClusterConfiguration ReadWithLearnedFile(string path, JsonNode entry)
    {
        var configured = ReadCluster(entry);
        if (entry["learned_file"] is null || configured.ClusterId is not { } id || FollowedCluster.Find(path, id) is not { } followed)
        {
            return configured;
        }

        var learned = followed.Read();
        return configured with
        {
            Followed = followed,
            KeySha256 = learned.Key,
            NextKeySha256 = learned.NextKey,
            Hsms = [.. learned.Hsms.Select(hsm => new HostAndPort(hsm.Host, hsm.Port))],
        };
    }

    // Reads a cluster in the PKCS#11 library's format, or in CloudHSM's format, which nests it under "cluster".
    private static ClusterConfiguration ReadCluster(JsonNode entry)
    {
        var isLibraryFormat = entry["hsms"] is not null;
        var cluster = (isLibraryFormat ? entry : entry["cluster"]) ?? throw new JsonException("a cluster has neither \"hsms\" nor \"cluster\"");
        var hsms = cluster[isLibraryFormat ? "hsms" : "servers"]?.AsArray() ?? throw new JsonException("a cluster has no \"servers\"");
        var addresses = ReadAddresses(hsms, isLibraryFormat);
        if (addresses.Length is 0 or > MaxHsms)
        {
            throw new JsonException($"a cluster has {addresses.Length} HSMs; 1 to {MaxHsms} are allowed");
        }

        var clusterId = (string?)cluster["cluster_id"] is { Length: > 0 } id ? id : null;
        var caFile = ReadRequiredText(cluster, isLibraryFormat ? "ca_file" : "hsm_ca_file");
        return new ClusterConfiguration(clusterId, caFile, (string?)cluster[ConfiguredKeys.PresentSetting], addresses)
        {
            NextKeySha256 = (string?)cluster[ConfiguredKeys.NextSetting],
            Client = MtlsFiles.Of(cluster),
            Zone = (string?)cluster["zone"],
            TriesAgain = (string?)cluster["options"]?["retry_mode"] != "off",
        };
    }

    internal static HostAndPort[] ReadAddresses(JsonArray hsms, bool isLibraryFormat)
    {
        var hostMember = isLibraryFormat ? "address" : "hostname";
        var entries = hsms.Select(hsm => hsm ?? throw new JsonException("an HSM is null"));
        return [.. entries.Where(hsm => (bool?)hsm["enable"] ?? true).Select(hsm => ReadAddress(hsm, hostMember))];
    }

    private static HostAndPort ReadAddress(JsonNode hsm, string hostMember) =>
        ReadPort(hsm["port"]) switch
        {
            null or 0 => new(ReadRequiredText(hsm, hostMember), HostAndPort.DefaultPort),
            int port and > 0 and <= ushort.MaxValue => new(ReadRequiredText(hsm, hostMember), port),
            int port => throw new JsonException($"the port {port} is not between 1 and {ushort.MaxValue}"),
        };

    // The port is a number, but some tools write it as text.
    private static int? ReadPort(JsonNode? port)
    {
        if (port?.GetValueKind() != JsonValueKind.String)
        {
            return (int?)port;
        }

        return int.TryParse((string?)port, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new JsonException($"the port \"{port}\" is not a number");
    }

    private static string ReadRequiredText(JsonNode node, string name) =>
        (string?)node[name] is { Length: > 0 } text ? text : throw new JsonException($"\"{name}\" is missing or empty");
}
