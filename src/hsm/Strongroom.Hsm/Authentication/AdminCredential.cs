namespace Strongroom.Hsm.Authentication;

/// <summary>The credentials of one admin, for a decision that is made without a login.</summary>
/// <param name="Name">The name as the admin typed it.</param>
/// <param name="Password">UTF-8.</param>
/// <param name="Signature">A signature by the second factor; empty if the admin has none.</param>
public sealed record AdminCredential(string Name, ReadOnlyMemory<byte> Password, ReadOnlyMemory<byte> Signature);
