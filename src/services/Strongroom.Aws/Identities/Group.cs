namespace Strongroom.Aws.Identities;

/// <summary>An IAM group. Its policies also apply to its members.</summary>
/// <param name="Account">12 digits.</param>
/// <param name="Name">Unique in its account.</param>
/// <param name="Members">Names of users of the same account.</param>
/// <param name="Policies">At most <see cref="User.MaxPolicies"/>.</param>
public sealed record Group(string Account, string Name, string[] Members, UserPolicy[] Policies);
