using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters;

/// <summary>The names of the roles in cloudhsm-cli.</summary>
public static class RoleName
{
    public static readonly string[] Creatable = ["admin", "crypto-user"];

    public static readonly string[] All = [.. Creatable, "auditor"];

    public static string Of(Role role) =>
        role switch
        {
            Role.Admin => "admin",
            Role.CryptoUser => "crypto-user",
            Role.ApplianceUser => "internal(APPLIANCE_USER)",
            Role.UnactivatedAdmin => "unactivated-admin",
            Role.Auditor => "auditor",
            _ => $"unknown ({(ulong)role})",
        };

    public static Role Parse(string name) =>
        name switch
        {
            "admin" => Role.Admin,
            "crypto-user" => Role.CryptoUser,
            "auditor" => Role.Auditor,
            _ => throw new RefusalException($"'{name}' is not a role; the roles are {string.Join(", ", All)}."),
        };
}
