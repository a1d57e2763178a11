using Strongroom.Files;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Store.Anchors;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>
/// Encrypts a state directory under a new root key, in three steps:
/// 1. A mark and a draft of each item are written under the new key.
/// 2. The new root of trust is installed. This one write decides.
/// 3. The drafts replace the items, and the mark is removed.
/// After a crash, the installed root key opens the mark only if step 2 was done. The start then repeats step 3.
/// </summary>
internal sealed class RootKeyChange(StateDirectory state, RootKey root)
{
    private const string MarkItem = "root-change";
    private const string DraftSuffix = ".next";

    /// <summary>Re-encrypts the HSM's files under <paramref name="next"/>, and makes that the root key.</summary>
    /// <remarks>If this throws and <see cref="StateDirectory.IsBetweenKeys"/> is true, the HSM must stop.</remarks>
    /// <param name="anchor">Null if the HSM has no cluster.</param>
    /// <param name="install">Installs the new root of trust. This one write commits the change.</param>
    /// <param name="isUnchanged">Whether the disk still has the previous root of trust.</param>
    public void Run(RootKey next, Anchor? anchor, bool replacesMemberKey, Action install, Func<bool> isUnchanged)
    {
        lock (state.SealingLock)
        {
            try
            {
                WriteDrafts(next, replacesMemberKey);
                state.IsBetweenKeys = true;
                if (anchor is null)
                {
                    Commit();
                }
                else
                {
                    using var anchorKey = next.Derive(AnchoredStore.AnchorItem);
                    anchor.ReplaceKey(anchorKey, state.File(AnchoredStore.AnchorItem + DraftSuffix), Commit);
                }

                root.OverwriteWith(next);
                state.IsBetweenKeys = false;
            }
            catch when (isUnchanged())
            {
                state.IsBetweenKeys = false;
                DiscardDrafts();
                throw;
            }
        }

        void Commit()
        {
            state.Used.Change(RootOfTrust.Items, install);
            InstallDrafts();
        }
    }

    /// <summary>Completes a change that was committed and then interrupted. Call it before any item is read.</summary>
    public void FinishIfInterrupted()
    {
        // The mark is encrypted under the new root key, so it opens only if the change was committed.
        using var mark = state.Has(MarkItem) ? state.TryReadSealed(root, MarkItem) : null;
        if (mark is not null)
        {
            DiskSync.Directory(state.Path); // The process may have ended before the commit was durable.
            InstallDrafts();
        }
    }

    /// <summary>Removes an uncommitted change's files. Call it only after the root key has opened the HSM.</summary>
    public void DiscardDrafts()
    {
        var itemDrafts = FindItems($"*.sealed{DraftSuffix}*");
        var anchorDraft = AnchoredStore.AnchorItem + DraftSuffix;
        Zeroization.Shred(state.Path, [MarkItem, RootFile.Item + ".new", .. itemDrafts, anchorDraft]);
    }

    private void WriteDrafts(RootKey newRoot, bool replacesMemberKey)
    {
        DiscardDrafts();
        state.WriteSealed(newRoot, MarkItem, []);

        // Skip the rollback counters, because the new root of trust has its own. Also skip items that the root key
        // does not open: they are damaged, or belong to the previous root of trust.
        foreach (var item in FindItems("*.sealed").Where(item => !item.StartsWith(RollbackCounter.Prefix, StringComparison.Ordinal)))
        {
            using var content = state.TryReadSealed(root, item);
            if (content is not null)
            {
                Write(item, content.Span);
            }
        }

        if (replacesMemberKey)
        {
            MemberKey.Replace(state, root, Write);
        }

        void Write(string item, ReadOnlySpan<byte> content) => StateFile.Write(state.File(item + DraftSuffix), newRoot.Seal(item, content));
    }

    private void InstallDrafts()
    {
        foreach (var draft in FindItems("*.sealed" + DraftSuffix).Concat(FindItems(AnchoredStore.AnchorItem + DraftSuffix)))
        {
            var item = draft[..^DraftSuffix.Length];
            state.Used.Change([item], () => DurableFile.Rename(state.File(draft), state.File(item)));
        }

        Zeroization.Shred(state.Path, MarkItem);
    }

    private string[] FindItems(string pattern) => [.. Directory.GetFiles(state.Path, pattern).Select(path => Path.GetFileName(path))];
}
