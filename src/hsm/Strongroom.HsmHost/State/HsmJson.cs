using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.AuditReceivers;
using Strongroom.Hsm.Audit;
using Strongroom.HsmHost.AuditForwarding;

namespace Strongroom.HsmHost.State;

/// <summary>
/// All JSON documents that an HSM stores. Their serializers are generated at build time, because the HSM is compiled ahead of time.
/// Optional fields must have `set`, not `init`: with `init`, a field that is missing in the file would lose its default value.
/// </summary>
[JsonSourceGenerationOptions(
    WriteIndented = true,
    Converters = [typeof(CamelCase<RootOfTrustKind>), typeof(CamelCase<AuditMode>), typeof(CamelCase<AuditFull>), typeof(CamelCase<ForwardKind>)]
)]
[JsonSerializable(typeof(HsmFile))]
[JsonSerializable(typeof(ForwardPosition))]
internal sealed partial class HsmJson : JsonSerializerContext
{
    private sealed class CamelCase<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase)
        where T : struct, Enum;
}
