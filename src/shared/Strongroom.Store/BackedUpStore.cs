namespace Strongroom.Store;

/// <summary>Describes a copy of a whole store.</summary>
/// <param name="Records">Number of records, without the head.</param>
public readonly record struct BackedUpStore(HeadPosition Position, ulong Records);
