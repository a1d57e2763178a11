namespace Strongroom.Deployment.Processes;

/// <summary>The state of a program that the supervisor manages.</summary>
public enum ChildState
{
    Running,

    /// <summary>The program has ended and waits for its next start.</summary>
    Waiting,

    /// <summary>The program was told to end, and has ended.</summary>
    Stopped,
}
