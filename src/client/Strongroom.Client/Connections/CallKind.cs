namespace Strongroom.Client.Connections;

internal enum CallKind
{
    /// <summary>A call of the client itself, such as a ping. It does not count as load.</summary>
    Upkeep,

    /// <summary>A call of the program that must go to the home.</summary>
    Home,

    /// <summary>A call of the program that any HSM can serve.</summary>
    Anywhere,
}
