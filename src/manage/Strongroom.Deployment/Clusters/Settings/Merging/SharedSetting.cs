using System.Text.Json.Nodes;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>A setting of the whole deployment that programs read from a file of this machine. <see cref="SharedSettings"/> keeps all machines' files equal.</summary>
/// <param name="name">The name of its record: printable ASCII, and the same on all machines.</param>
/// <param name="file">The file that has it. Several files can have the same setting.</param>
public abstract class SharedSetting(string name, string file)
{
    public string Name => name;

    public string FileName => file;

    public virtual string Title => file;

    /// <summary>What to do if this machine's value and the deployment's were set independently.</summary>
    public virtual string ConflictRemedy => "Set the same value on all machines, or remove it here to get the cluster's value.";

    /// <summary>Whether the deployment must always have a value once it has had one. A conflict is then a fault.</summary>
    public virtual bool IsEssential => false;

    /// <summary>Whether <c>restore --drill</c> leaves it out.</summary>
    public virtual bool IsLeftOutOfTrials => false;

    /// <summary>Whether its file came from the same backup as the restored records. The records then count more, because the file may have been outdated.</summary>
    public virtual bool IsRestoredAsFile => false;

    /// <summary>The command that must check an edit before other machines get it. Null if no check is outstanding.</summary>
    public virtual string? PendingCheck => null;

    /// <summary>Returns the value in a form that is the same on all machines. Returns null if nobody has set it here.</summary>
    /// <exception cref="RefusalException">The value is not valid.</exception>
    public abstract JsonNode? Read();

    /// <summary>Replaces the value, so that <see cref="Read"/> returns it. Null removes it.</summary>
    public abstract void Write(JsonNode? value);

    /// <summary>Returns the restart command that puts the value into effect. Null if no restart is needed.</summary>
    /// <param name="written">When the value was written, in UTC.</param>
    public virtual string? FindRestartCommand(DateTime written) => null;

    /// <summary>Does the slow work that follows <see cref="Write"/>.</summary>
    public virtual Task ApplyAsync(CancellationToken cancel) => Task.CompletedTask;
}
