using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.Audit.Records;
using Strongroom.Hsm;

namespace Strongroom.HsmHost.AuditForwarding;

/// <summary>Reads this HSM's own audit log.</summary>
internal sealed class LocalFeed(Module module, string folder) : IAuditFeed
{
    public ValueTask<AuditPart?> ReadAsync(uint segment, long offset, CancellationToken cancel) =>
        ValueTask.FromResult(module.Audit.ReadForForwarding(segment, offset));

    public ValueTask<SegmentReader?> OpenAsync(uint segment, CancellationToken cancel)
    {
        try
        {
            var file = LogFiles.Segments(folder).FirstOrDefault(file => file.Number == segment);
            return ValueTask.FromResult(file is null ? null : LogFiles.Open(file));
        }
        catch (FileNotFoundException)
        {
            return ValueTask.FromResult<SegmentReader?>(null); // The segment has just been removed.
        }
    }

    public ValueTask<uint?> NextAsync(uint segment, CancellationToken cancel) =>
        ValueTask.FromResult(LogFiles.Segments(folder).FirstOrDefault(file => file.Number > segment)?.Number);
}
