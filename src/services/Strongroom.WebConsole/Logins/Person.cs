using Strongroom.Aws.Identities;

namespace Strongroom.WebConsole.Logins;

/// <summary>The user or role as which a session calls the APIs.</summary>
/// <param name="Id">The unique id of the user or role.</param>
/// <param name="Account">12 digits.</param>
/// <param name="Arn">The ARN by which policies name the user or role.</param>
/// <param name="SessionName">The person's name at the identity provider. Null for a user.</param>
internal sealed record Person(string Id, string Name, string Account, string Arn, string? SessionName = null)
{
    public static Person Of(User user) => new(user.Id, user.Name, user.Account, user.Arn);

    public static Person Of(Role role, string name) => new(role.Id, $"{role.Name}/{name}", role.Account, role.Arn, name);

    public bool IsIn(IdentityRecord record) => record.Users.Any(user => user.Id == Id) || record.AllRoles().Any(role => role.Id == Id);
}
