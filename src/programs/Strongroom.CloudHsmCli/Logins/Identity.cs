namespace Strongroom.CloudHsmCli.Logins;

/// <summary>A user name and its role, with the names that CloudHSM uses.</summary>
/// <param name="Name">The name in lower case. Names are not case-sensitive.</param>
internal sealed record Identity(string Name, Role Role)
{
    public UserType UserType => Role == Role.CryptoUser ? UserType.User : UserType.So;

    public static Identity Of(string name, string role) => new(name.ToLowerInvariant(), ParseRole(role));

    public static Role ParseRole(string role) =>
        role switch
        {
            CommonOptions.AdminRole => Role.Admin,
            CommonOptions.CryptoUserRole => Role.CryptoUser,
            CommonOptions.AuditorRole => Role.Auditor,
            _ => throw new CommandRefusedException(
                $"There is no role {role}; the roles are {CommonOptions.AdminRole}, {CommonOptions.CryptoUserRole} and {CommonOptions.AuditorRole}"
            ),
        };

    /// <summary>Returns the name of a role as `user list` prints it.</summary>
    public static string RoleName(Role role) =>
        role switch
        {
            Role.Admin => CommonOptions.AdminRole,
            Role.CryptoUser => CommonOptions.CryptoUserRole,
            Role.Auditor => CommonOptions.AuditorRole,
            Role.UnactivatedAdmin => "unactivated-admin",
            Role.ApplianceUser => "internal(APPLIANCE_USER)",
            _ => $"role-{(ulong)role}",
        };

    public JsonObject ToJson() => new() { ["username"] = Name, ["role"] = RoleName(Role) };
}
