using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>A member of kms.json that is the same for all servers. Client certificates are not shared, because they identify a machine.</summary>
public sealed class KmsSetting(KmsFiles files, string member) : SharedSetting($"kms/{member}", files.RecordFile)
{
    internal const string TrailDays = "trail_days";
    internal const string TrailGigabytes = "trail_gigabytes";

    private static readonly string[] Members = ["quotas", "proxy_addresses", "proxy_timeout_ms", "proxy_authorities", "attestation_authorities"];

    public override string Title => $"\"{member}\" in {FileName}";

    public override bool IsRestoredAsFile => true;

    private bool IsPathOfCaFile => member.EndsWith("_authorities", StringComparison.Ordinal);

    public override JsonNode? Read()
    {
        if (ReadMember() is not { } value)
        {
            return null;
        }

        if (IsPathOfCaFile)
        {
            return SettingFile.ReadAuthorities((string)value!);
        }

        static bool IsEndPoint(JsonNode? node) => IPEndPoint.TryParse((string?)node ?? "", out _);
        if (member == "proxy_addresses" && !value.AsObject().All(host => IsEndPoint(host.Value)))
        {
            throw new RefusalException("Each value in proxy_addresses must be an IP address with a port.");
        }

        return value;
    }

    public override void Write(JsonNode? value)
    {
        if (IsPathOfCaFile && value is not null)
        {
            var pem = (string)value!;
            var localFile = (string?)ReadMember();
            value = SettingFile.WriteAuthorities(pem, localFile is null ? [] : [localFile], files.Folder);
        }

        SettingFile.WriteMember(FileName, member, value);
    }

    /// <summary>Lists the settings that are shared through the KMS's store.</summary>
    internal static IEnumerable<SharedSetting> All(Layout layout) => CreateSettings(layout, Members);

    /// <summary>Lists the trail's retention settings, which are shared through a cluster's store.</summary>
    /// <remarks>In the KMS's records, the servers could change them without approvals.</remarks>
    internal static IEnumerable<SharedSetting> ListTrailSettings(Layout layout) => CreateSettings(layout, [TrailDays, TrailGigabytes]);

    internal static int? FindNumber(RecordSet records, string member) =>
        records.Find(SharedValue.Kind, $"kms/{member}")?.Json is { } json ? (int?)JsonNode.Parse(json) : null;

    private static IEnumerable<SharedSetting> CreateSettings(Layout layout, string[] members)
    {
        var files = new KmsFiles(layout);
        return File.Exists(files.RecordFile) ? members.Select(member => new KmsSetting(files, member)) : [];
    }

    private JsonNode? ReadMember() => JsonSerializer.SerializeToNode(files.Read(), KmsJson.Default.KmsRecord!)?[member];
}
