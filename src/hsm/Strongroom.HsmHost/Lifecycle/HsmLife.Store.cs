using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.Trust;
using Strongroom.Store;

namespace Strongroom.HsmHost.Lifecycle;

// Handles a store that does not answer, or that already exists.
internal sealed partial class HsmLife
{
    private static readonly TimeSpan AgainAfter = TimeSpan.FromSeconds(1);

    // Repeats an action until the store and the disk are available. It is for actions that have begun and can't be undone. An etcd that is
    // starting together with this HSM, or is temporarily unreachable, becomes available without help. A full disk needs somebody to free
    // space.
    private async Task WhenPossibleAsync(Func<Task> open, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                await FindStoreAsync(cancel);
                await open();
                _isWaiting = false;
                return;
            }
            catch (Exception passing) when (PassingFault.Is(passing))
            {
                var cause = PassingFault.Describe(passing);
                if (!_isWaiting || cause != _waitsFor)
                {
                    Log.Waits(_logger, cause);
                }

                (_waitsFor, _isWaiting) = (cause, true);

                await Task.Delay(AgainAfter, _clock, cancel);
            }
        }
    }

    // Opens the HSM after a passphrase or shares were entered. It does not wait for the store, because a person is waiting for the answer.
    private async Task OpenOnceAsync(RootKey root, CancellationToken cancel)
    {
        _waitsFor = "is being opened";
        try
        {
            await FindStoreAsync(cancel);
            await OpenAsync(root, cancel);
        }
        catch (Exception passing) when (PassingFault.Is(passing) && _cluster is null)
        {
            root.Dispose();
            _waitsFor = SealedCause();
            throw new NotNowException($"{PassingFault.Describe(passing)}. Unseal this HSM again then");
        }
    }

    // Waits longer than other reads do, because a store that has just started needs more time for the first read.
    private async Task FindStoreAsync(CancellationToken cancel) => _ = ClusterIdentity.Exists(_state) && await _store.ExistsAsync(cancel);

    // Used before a new cluster is created. Nothing has changed yet, so if the store does not answer, the step is refused and the HSM does
    // not fail.
    private async Task RequireNoStoreAsync(string leftBehind, CancellationToken cancel)
    {
        if (await RefuseIfAwayAsync(_store.ExistsAsync(cancel)))
        {
            throw new BirthException(
                $"a store already exists at {_store.Name}. If {leftBehind}, remove it ({_store.Removal}) and try again. If not, it belongs to another cluster"
            );
        }
    }

    private static async Task<T> RefuseIfAwayAsync<T>(Task<T> reading)
    {
        try
        {
            return await reading;
        }
        catch (StoreAwayException away)
        {
            throw new NotNowException(away.Message);
        }
    }
}
