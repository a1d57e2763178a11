using System.ComponentModel;

namespace Strongroom.Files;

/// <summary>The released name of <see cref="PollTimer"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct Patience(TimeSpan limit)
{
    private readonly PollTimer _timer = new(limit);

    /// <inheritdoc cref="PollTimer.IsOver"/>
    public bool IsOver => _timer.IsOver;

    /// <inheritdoc cref="PollTimer.PauseAsync"/>
    public Task PauseAsync(CancellationToken cancel) => _timer.PauseAsync(cancel);
}
