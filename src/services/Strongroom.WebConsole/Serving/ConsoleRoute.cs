namespace Strongroom.WebConsole.Serving;

/// <summary>A page or an action of the console.</summary>
/// <param name="Method">GET or POST.</param>
/// <param name="Path">Relative to the console's public address.</param>
/// <param name="Run">Answers a request that <see cref="Authorizer"/> has admitted.</param>
/// <param name="Access">The route's permission and quorum service.</param>
internal sealed record ConsoleRoute(string Method, string Path, Func<Visit, Task<Reply>> Run, RouteAccess Access)
{
    /// <summary>The value of the address's parameter do. Empty if the path has only one action.</summary>
    public string Operation { get; init; } = "";
}
