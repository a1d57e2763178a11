namespace Strongroom.WebConsole.Serving;

internal abstract record Reply;

/// <param name="Section">The entry of the menu to which the page belongs. Empty for a page without a menu.</param>
internal sealed record Page(string Section, string Title, Html Body) : Reply
{
    public (string Name, string Address)? Parent { get; init; }

    /// <summary>Shown beside the title.</summary>
    public Html? State { get; init; }

    public Html?[] Actions { get; init; } = [];

    /// <summary>The commands that show and do the same as the page.</summary>
    public string[] Commands { get; init; } = [];

    /// <summary>A state that will change soon. The browser loads the page again when it has changed.</summary>
    public string Watch { get; init; } = "";
}

/// <summary>A form has succeeded. The browser goes to an address, where it shows the message.</summary>
internal sealed record Done(string Address, string Message = "", string Tone = "good") : Reply;

/// <summary>Shown below the form that was sent.</summary>
internal sealed record Fragment(Html Body) : Reply
{
    /// <summary>Whether it shows what the form's values would do. The script removes it as soon as the person edits the form.</summary>
    public bool IsPreview { get; init; }
}

internal sealed record Download(string Name, string Type, byte[] Content) : Reply
{
    /// <summary>Sent after the content, piece by piece. If it fails, the connection is cut, so that the browser reports the file as incomplete.</summary>
    public IAsyncEnumerable<byte[]>? Rest { get; init; }
}
