namespace Strongroom.Hsm.Objects;

/// <summary>The parts of a search's result, in their order. Each part is ordered by handle.</summary>
internal enum SearchGroup
{
    Own,
    Shared,
    Others,
}
