namespace Strongroom.CloudHsmCli.Shell;

/// <summary>Options that several commands share.</summary>
internal static class CommonOptions
{
    public const string Json = "json";
    public const string Table = "table";
    public const string AdminRole = "admin";
    public const string CryptoUserRole = "crypto-user";
    public const string AuditorRole = "auditor";

    public static Option<string?> ClusterId { get; } =
        new("--cluster-id")
        {
            Description = "the cluster, if several are configured",
            HelpName = "ID",
            Recursive = true,
        };

    public static Option<string> Output { get; } =
        new Option<string>("--output")
        {
            Description = "json, or a table for people",
            HelpName = "FORM",
            Recursive = true,
            DefaultValueFactory = _ => Json,
        }.AcceptOnlyFromAmong(Json, Table);

    public static Option<string> Username() =>
        new("--username", "--user", "--name")
        {
            Description = "the user's name",
            HelpName = "USERNAME",
            Required = true,
        };

    public static Option<string> Role() => OneOf("--role", "the user's role", "ROLE", AdminRole, CryptoUserRole, AuditorRole);

    public static Option<string?> Password(string description = "the password (default: ask)") =>
        new("--password") { Description = description, HelpName = "PASSWORD" };

    public static Option<string[]> Filter(string name = "--filter", bool required = true) =>
        Several(name, "key-reference=0x… or attr.NAME=VALUE; a key must match all filters", "FILTER", required);

    public static Option<string[]> Attributes(string name = "--attributes") =>
        Several(name, "attributes of the new key, NAME=VALUE", "ATTRIBUTE", required: false);

    /// <summary>Creates an option that takes all words up to the next option.</summary>
    public static Option<string[]> Several(string name, string description, string helpName, bool required) =>
        new(name)
        {
            Description = description,
            HelpName = helpName,
            Required = required,
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
        };

    public static Option<string> Path(string description) => Required<string>("--path", description, "PATH");

    public static Option<string> HardwareRoot() => Required<string>("--hardware-root", "the root of the HSM's owner or of its manufacturer, PEM", "PATH");

    public static Option<T> Required<T>(string name, string description, string helpName) =>
        new(name)
        {
            Description = description,
            HelpName = helpName,
            Required = true,
        };

    public static Option<string> OneOf(string name, string description, string helpName, params string[] values) =>
        Required<string>(name, description, helpName).AcceptOnlyFromAmong(values);
}
