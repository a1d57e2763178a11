using Strongroom.Hsm.Membership;
using Strongroom.Store;

namespace Strongroom.Hsm.Migrations;

/// <summary>The store can't be opened while this member runs, because the store's migrations would stop it.</summary>
internal sealed class OldHsmException(Member old)
    : StoreException($"{old.Hsm} at {old.Address} runs a version before 0.11.0. Stop all such HSMs, and upgrade their machines")
{
    public override bool Fatal => false;
}
