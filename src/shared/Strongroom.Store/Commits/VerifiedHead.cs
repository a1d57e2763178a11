namespace Strongroom.Store.Commits;

/// <summary>The newest verified and applied head. It is immutable, so that every thread can read the current one.</summary>
internal sealed record VerifiedHead(Head Head, HeadHash Hash, Revision Modified)
{
    public HeadPosition Position => Head.Position;
}
