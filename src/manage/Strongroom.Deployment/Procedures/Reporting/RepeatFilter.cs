namespace Strongroom.Deployment.Procedures.Reporting;

/// <summary>Drops a text that equals the one before, so that a loop reports it only once. Not thread-safe.</summary>
internal sealed class RepeatFilter(Action<string> report)
{
    private string? _last;

    public void Report(string text)
    {
        if (text != _last)
        {
            _last = text;
            report(text);
        }
    }

    public void Reset() => _last = null;
}
