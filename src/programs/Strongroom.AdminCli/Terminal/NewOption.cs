namespace Strongroom.AdminCli.Terminal;

/// <summary>Creates options that always have a value. The help shows <c>helpName</c> for it.</summary>
internal static class NewOption
{
    public static Option<string> Required(string name, string description, string? helpName = null) =>
        new(name)
        {
            Description = description,
            HelpName = helpName,
            Required = true,
        };

    public static Option<T> WithDefault<T>(string name, string description, string helpName, T defaultValue) =>
        new(name)
        {
            Description = description,
            HelpName = helpName,
            DefaultValueFactory = _ => defaultValue,
        };
}
