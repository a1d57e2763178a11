namespace Strongroom.Kms.Access;

/// <summary>An operation that a principal can use with a key.</summary>
/// <param name="Through">What gives the permission.</param>
/// <param name="Conditions">Empty if every call is permitted. Otherwise what decides it, in words.</param>
/// <param name="Basis">Empty if every call is permitted. Two permissions with the same basis permit the same calls. That is not true of their words.</param>
internal sealed record KeyPermission(string Principal, string Through, string Operation, string Conditions, string Basis)
{
    /// <summary>For one session of a role, that role.</summary>
    public string? Role { get; init; }
}
