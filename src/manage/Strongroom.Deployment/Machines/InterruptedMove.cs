namespace Strongroom.Deployment.Machines;

/// <summary>A change of this machine's address that has stopped halfway.</summary>
internal static class InterruptedMove
{
    public const string Command = "machine set-address";

    public static bool Exists(Layout layout)
    {
        try
        {
            return new Journal(layout).Read().Any(entry => entry is { Command: Command, IsInterrupted: true });
        }
        catch (Exception unread) when (unread is RefusalException or IOException or UnauthorizedAccessException)
        {
            return false; // The machine must still answer the others. Its own status reports the journal.
        }
    }
}
