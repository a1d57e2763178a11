namespace Strongroom.Deployment.Procedures.Reporting;

/// <summary>The meaning of the text in a <see cref="ProgressReport"/>.</summary>
public enum ProgressKind
{
    /// <summary>A part of the result.</summary>
    Line,

    Heading,

    /// <summary>A shell command.</summary>
    Command,

    /// <summary>A purpose that was reached.</summary>
    Done,

    /// <summary>Information that is not part of the result, such as the reason for a wait.</summary>
    Note,

    Warning,

    /// <summary>The work of a step that has begun.</summary>
    StepBegan,

    /// <summary>How far the running step is.</summary>
    Working,

    /// <summary>The result of a step, with its duration. The text is empty if the step did not reach its purpose.</summary>
    StepEnded,

    /// <summary>Work on a known number of items. It has ended when the count equals the total.</summary>
    Counted,
}
