namespace Strongroom.HsmHost;

internal static class Product
{
    /// <summary>The version of the build: major.minor.patch.</summary>
    public static string Version { get; } = typeof(Product).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";
}
