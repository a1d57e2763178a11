namespace Strongroom.Aws.Serving;

/// <summary>Why a server can't do its work.</summary>
/// <param name="Reason">a few words that anybody may read: no path, no address, no name</param>
/// <param name="Detail">more for the operator; null: nothing</param>
public sealed record Trouble(string Reason, string? Detail = null)
{
    /// <summary>The deployment does not have this part, so nobody misses it.</summary>
    public static Trouble Absent { get; } = new("the deployment does not have it");

    public string Text => Detail is null ? Reason : $"{Reason}: {Detail}";
}
