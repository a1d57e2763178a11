namespace Strongroom.Aws.Policies;

/// <summary>A forecast's facts about a call, and its assumption about the rest.</summary>
/// <param name="Action">Its calls never have the condition keys of other actions' parameters. Null: they may have any.</param>
/// <param name="IsWorst">Whether every open condition is decided against the caller. Otherwise each is decided in the caller's favour.</param>
public readonly record struct Outlook(Known Known, string? Action = null, bool IsWorst = false)
{
    /// <summary>Whether denials with open conditions are left out even in the worst case.</summary>
    public bool IgnoresOpenDenials { get; init; }

    /// <summary>Whether one forecast must cover several actions. All values that differ between actions are then open.</summary>
    public bool IsForAllActions { get; init; }

    /// <summary>Whether each Allow counts for every action, and denials are left out.</summary>
    public bool IgnoresActions { get; init; }
}
