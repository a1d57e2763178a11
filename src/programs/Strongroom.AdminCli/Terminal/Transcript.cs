namespace Strongroom.AdminCli.Terminal;

/// <summary>
/// Keeps the output of a long command short. Until the transcript is disposed, everything that <see cref="Screen"/> prints is appended
/// to a file. The screen shows only finished steps and warnings, unless the user asks for the details.
/// </summary>
internal sealed class Transcript : IDisposable
{
    private readonly FileStream _file;
    private readonly bool _showsDetails;
    private long _stepBegan = TimeProvider.System.GetTimestamp();

    public Transcript(string path, bool showsDetails)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.Append,
            Access = FileAccess.Write,
            UnixCreateMode = PrivateFile.OwnerOnly,
            BufferSize = 0, // so the file is complete when the command is killed
        };
        _file = new FileStream(path, options);
        _showsDetails = showsDetails;
        Append($"== {TimeProvider.System.GetUtcNow():u}");
        Current = this;
    }

    /// <summary>The transcript of the running command. Null if the command has none.</summary>
    public static Transcript? Current { get; private set; }

    /// <summary>Appends a line that the screen shows in any case.</summary>
    public void Append(string line) => _file.Write(System.Text.Encoding.UTF8.GetBytes($"{line}\n"));

    /// <summary>Appends a line of detail to the file. Returns true if the screen must not show it.</summary>
    public bool AppendAndCheckHidden(string line)
    {
        Append(line);
        return !_showsDetails;
    }

    /// <summary>Appends the result of a step. The next step begins now.</summary>
    public void AppendStep(string line)
    {
        Append(line);
        _stepBegan = TimeProvider.System.GetTimestamp();
    }

    /// <summary>Shows that a step is finished, with the time since the step before it.</summary>
    public void FinishStep(string result) => Screen.Progress.Step(result, TimeProvider.System.GetElapsedTime(_stepBegan));

    public void Dispose()
    {
        Current = null;
        _file.Dispose();
    }
}
