namespace Strongroom.Aws.Serving;

/// <summary>The current state of a server that <see cref="LastingServer"/> runs. Thread-safe.</summary>
public sealed class ServingState
{
    private sealed record Moment(bool IsServing, string Text);

    // Always replaced as a whole.
    private volatile Moment? _now;

    /// <summary>Whether the server is running, with its address or the reason for a failure. Null if there is nothing to serve.</summary>
    public (bool IsServing, string Text)? Now => _now is { } now ? (now.IsServing, now.Text) : null;

    internal void SetServing(string where) => _now = new Moment(IsServing: true, where);

    internal void SetFailed(string cause) => _now = new Moment(IsServing: false, cause);

    internal void SetIdle() => _now = null;
}
