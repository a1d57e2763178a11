namespace Strongroom.Simulation.Stories;

/// <summary>What goes wrong during an act. The first five begin at one of its writes, or directly after the act if it has fewer.</summary>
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
