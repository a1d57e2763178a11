using System.Text.Json;
using Strongroom.AuditReceivers;

namespace Strongroom.HsmHost.AuditForwarding;

/// <summary>
/// The position in the log up to which a receiver has all events. It is stored in the state directory, so that forwarding continues from
/// there after a restart. Without this file, all events are sent again.
/// </summary>
internal sealed record ForwardPosition(uint Segment, ulong Sequence)
{
    public static string FileOf(StateDirectory state, ForwardSettings receiver) => state.File($"audit-forward-{receiver.Name}.json");

    public static ForwardPosition Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), HsmJson.Default.ForwardPosition) ?? new(0, 0);
        }
        catch (Exception e) when (e is IOException or JsonException or UnauthorizedAccessException)
        {
            return new(0, 0);
        }
    }

    /// <exception cref="StateException">The file can't be written.</exception>
    public void Write(string path) => StateFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(this, HsmJson.Default.ForwardPosition));
}
