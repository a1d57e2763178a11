using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Determines a caller's relation to an object. The rules are the same as in <see cref="Viewer.ViewersOf"/> for searches. It allocates no memory,
/// because every use of a key calls it.
/// </summary>
internal static class Standings
{
    public static Standing Of(Login? login, HsmObject item)
    {
        if (login is { Role: Role.CryptoUser })
        {
            if (login.User == item.Owner)
            {
                return Standing.Owner;
            }

            if (!item.IsForEveryone && item.Class != ObjectClass.PublicKey)
            {
                return Array.IndexOf(item.SharedWith, login.User) >= 0 ? Standing.Shared : Standing.None;
            }

            return Standing.Public;
        }

        if (item.IsForEveryone)
        {
            return Standing.Public;
        }

        return login is { Role: Role.Admin or Role.Auditor } ? Standing.Admin : Standing.None;
    }
}
