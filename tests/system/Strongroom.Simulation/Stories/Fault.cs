namespace Strongroom.Simulation.Stories;

/// <summary>The faults of an act. The first five begin at one of its writes, or directly after the act if it has fewer.</summary>
internal enum Fault
{
    None,
    Kill,
    PowerLoss,
    CtrlC,
    FullDisk,
    StoreFails,
    WrongClock,
    TooFewAdmins,
    TogetherWithNext,
}
