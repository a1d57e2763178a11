using System.Globalization;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>Counts consecutive wrong passphrases across restarts, for the setting zeroizeAfterFailedUnseals.</summary>
internal sealed class FailedUnseals(StateDirectory state)
{
    private const string Item = "failed-unseals";

    // Also kept in memory, so that guesses still count while the disk is full.
    private int _count;

    /// <summary>Counts a wrong passphrase, if the setting is on. Returns whether the limit is reached.</summary>
    public bool CountAndCheckLimit()
    {
        if (state.Hsm.ZeroizeAfterFailedUnseals is not { } limit)
        {
            return false;
        }

        var stored = int.TryParse(state.ReadText(Item), CultureInfo.InvariantCulture, out var number) ? number : 0;
        _count = 1 + Math.Max(_count, stored); // The count in memory still applies if the file was deleted.
        if (_count < limit)
        {
            state.WriteText(Item, _count.ToString(CultureInfo.InvariantCulture));
        }

        return _count >= limit;
    }

    public void Reset()
    {
        _count = 0;
        state.Remove(Item);
    }
}
