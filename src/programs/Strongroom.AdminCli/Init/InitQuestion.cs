using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Init;

/// <summary>A setting that a person chooses once for a cluster.</summary>
/// <param name="Member">The setting's name in a file with answers.</param>
/// <param name="Why">Explains the setting in one or two sentences.</param>
/// <param name="Read">Returns the current answer as a person would type it. Returns null if there is no answer yet.</param>
/// <param name="Set">Puts a text into the answers as it was typed.</param>
internal sealed record InitQuestion(string Member, string Why, string Prompt, Func<InitAnswers, string?> Read, Func<InitAnswers, string, InitAnswers> Set)
{
    /// <summary>Returns the default answer, which is used if the user only presses Enter. Returns null if there is no default.</summary>
    public Func<InitAnswers, string?> Default { get; init; } = _ => null;

    /// <summary>Whether the answer may be missing. It is then asked for only in an interview that has other questions too.</summary>
    public bool IsOptional { get; init; }

    /// <summary>All possible answers. Empty if there are too many to list.</summary>
    public string[] Choices { get; init; } = [];

    /// <summary>Returns what is wrong with an answer. Returns null if the answer is valid.</summary>
    public Func<string, string?> FindFault { get; init; } = _ => null;

    /// <summary>Returns whether the question must be answered. This can depend on earlier answers.</summary>
    public Func<InitAnswers, bool> Applies { get; init; } = _ => true;

    /// <summary>Returns the file that <c>init</c> will read because of an answer. Returns null if there is none.</summary>
    public Func<string, string?> InputFile { get; init; } = _ => null;

    /// <summary>Adds a typed answer to the answers, and returns the result. A path is relative to the current folder.</summary>
    /// <exception cref="RefusalException">The text can't be an answer.</exception>
    public InitAnswers Write(InitAnswers answers, string typed) => AnswerReader.Read(Set(answers, typed), Environment.CurrentDirectory);

    /// <summary>Returns what is wrong with a typed answer or with the file that it names, or null.</summary>
    /// <remarks>Don't use this for a saved answer: its file may be on a medium that is locked away.</remarks>
    public string? FindFaultOfNewAnswer(string typed)
    {
        string text;
        try
        {
            text = Read(Write(new(), typed))!;
        }
        catch (RefusalException refused)
        {
            return refused.Message;
        }

        if (FindFault(text) is { } fault)
        {
            return fault;
        }

        if (InputFile(text) is not { } file)
        {
            return null;
        }

        try
        {
            File.OpenRead(file).Dispose();
            return null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return $"The user {Environment.UserName} can't read {file}. Check the path and its permissions, and answer again. {unreadable.Message}";
        }
    }
}
