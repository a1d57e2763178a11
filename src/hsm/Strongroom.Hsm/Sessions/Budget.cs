using Strongroom.Metrics;

namespace Strongroom.Hsm.Sessions;

/// <summary>Limits for all instances together.</summary>
internal sealed class Budget
{
    public Tally Sessions { get; } = new(SessionLimits.Sessions);

    public Tally Objects { get; } = new(SessionLimits.Objects);

    public Tally Operations { get; } = new(SessionLimits.Operations);

    public Tally KeptOutput { get; } = new(SessionLimits.KeptOutput);

    public LimitUse[] ReadLimits() =>
        [Sessions.Read("sessions"), Objects.Read("session-objects"), Operations.Read("operations"), KeptOutput.Read("kept-output-bytes")];
}
