namespace Strongroom.AdminCli.Terminal;

/// <summary>Whether a value is good or bad. On a terminal, this decides its colour.</summary>
internal enum Tone
{
    Neutral,
    Good,
    Waiting,
    Bad,
}
