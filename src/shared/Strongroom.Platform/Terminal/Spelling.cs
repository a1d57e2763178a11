namespace Strongroom.Files;

/// <summary>Finds the word that a user probably meant.</summary>
public static class Spelling
{
    private const int MaxWordLength = 64;

    /// <returns>The most similar known word, or null. A word must begin with the typed text, or differ from it in at
    /// most a third of its letters.</returns>
    public static string? Nearest(string typed, IEnumerable<string> known) =>
        typed.Length > MaxWordLength ? null : known.Where(word => IsNear(typed, word)).MinBy(word => EditDistance(typed, word));

    private static bool IsNear(string typed, string word) =>
        EditDistance(typed, word) <= Math.Max(1, word.Length / 3) || (typed.Length > 2 && word.StartsWith(typed, StringComparison.Ordinal));

    // The optimal string alignment distance: the number of letters that are inserted, deleted, replaced, or swapped with their neighbour.
    private static int EditDistance(string first, string second)
    {
        var costs = new int[first.Length + 1, second.Length + 1];
        for (var i = 0; i <= first.Length; i++)
        {
            for (var j = 0; j <= second.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    costs[i, j] = i + j;
                    continue;
                }

                var byReplacing = costs[i - 1, j - 1] + (first[i - 1] == second[j - 1] ? 0 : 1);
                var byDeletingOrInserting = 1 + Math.Min(costs[i - 1, j], costs[i, j - 1]);
                costs[i, j] = Math.Min(byReplacing, byDeletingOrInserting);
                var areSwapped = i > 1 && j > 1 && first[i - 1] == second[j - 2] && first[i - 2] == second[j - 1];
                if (areSwapped)
                {
                    costs[i, j] = Math.Min(costs[i, j], costs[i - 2, j - 2] + 1);
                }
            }
        }

        return costs[first.Length, second.Length];
    }
}
