namespace Strongroom.Deployment.Procedures.Reporting;

/// <summary>Makes text from other people safe to show on a terminal.</summary>
public static class Printable
{
    /// <summary>Replaces control characters and letters outside ASCII. They could hide or change text that a person has to check.</summary>
    public static string Text(string text) => string.Concat(text.Select(letter => char.IsBetween(letter, ' ', '~') ? letter : '?'));
}
