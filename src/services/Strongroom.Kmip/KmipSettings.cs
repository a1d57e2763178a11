using System.Text.Json.Serialization;
using Strongroom.Aws.Identities;

namespace Strongroom.Kmip;

/// <summary>The settings of this machine's KMIP server. Clients and objects are records of the KMS.</summary>
/// <param name="Listens">IP address and port.</param>
/// <param name="Key">The KMS key for new clients.</param>
public sealed record KmipSettings(int Format, string Listens, string Key)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;
}

/// <summary>The file in DIR/kmip.</summary>
public sealed class KmipFile(string folder)
    : SealedFile<KmipSettings>(folder, "kmip", KmipJson.Default.KmipSettings, settings => settings.Format, KmipSettings.CurrentFormat);

[JsonSerializable(typeof(KmipSettings))]
internal sealed partial class KmipJson : JsonSerializerContext;
