namespace Strongroom.AdminCli.Terminal;

/// <summary>Prints the reports of the libraries at once, so that they stay in order with prompts and results.</summary>
internal sealed class ScreenProgress : IProgress<ProgressReport>
{
    private readonly ProgressBar _bar = new();
    private Spinner? _spinner;

    /// <summary>For work before a command's result, which may be a JSON document.</summary>
    public bool HasOnlyNotes { get; init; }

    public void Report(ProgressReport value)
    {
        if (value.Kind == ProgressKind.Counted)
        {
            _bar.Show(TerminalText.Line(value.Text), value.Count, value.Total);
            return;
        }

        _bar.Erase();
        Action<string> show = value.Kind switch
        {
            ProgressKind.Heading => Screen.Heading,
            ProgressKind.Command => Screen.Command,
            ProgressKind.Done => Screen.Done,
            ProgressKind.Note => Screen.Note,
            ProgressKind.Warning => Screen.Warning,
            ProgressKind.StepBegan => BeginStep,
            ProgressKind.Working => text => _spinner?.Show(text),
            ProgressKind.StepEnded => EndStep,
            _ when HasOnlyNotes => Screen.Note,
            _ => Screen.Lines,
        };
        show(value.Text);
    }

    private void BeginStep(string text) => _spinner ??= Console.IsOutputRedirected ? null : new Spinner(text);

    private void EndStep(string result)
    {
        Interlocked.Exchange(ref _spinner, null)?.Dispose();
        if (result.Length > 0)
        {
            Screen.StepResult(result);
        }
    }
}
