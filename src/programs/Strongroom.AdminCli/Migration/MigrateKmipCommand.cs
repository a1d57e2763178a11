using Strongroom.Migration.KmipObjects;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate kmip</c> is a KMIP client of both servers.</summary>
internal static class MigrateKmipCommand
{
    private static readonly Option<string> From = NewOption.Required("--from", "the server that has the objects", "HOST:PORT");
    private static readonly Option<string> FromClient = NewOption.Required(
        "--from-client",
        "a folder with that server's CA in ca.crt, and a client's certificate and key in client.pem",
        "FOLDER"
    );
    private static readonly Option<string?> FromName = new("--from-name")
    {
        Description = "the name in that server's certificate (default: HOST)",
        HelpName = "NAME",
    };
    private static readonly Option<string> To = NewOption.Required("--to", "the server that gets the copies", "HOST:PORT");
    private static readonly Option<string> ToClient = NewOption.Required(
        "--to-client",
        "the same folder for this server, as `kmip client create` writes it",
        "FOLDER"
    );

    public static Command Create() =>
        MigrateCommand.CreateSubcommand(
            "kmip",
            "Copy the objects of a KMIP server, with their identifiers, names and states.",
            "strongroom migrate kmip --from old.example.com:5696 --from-client old --to kms.example.com:5696 --to-client node1",
            (parsed, report, cancel) =>
                KmipMigration.RunAsync(
                    new(parsed.GetValue(From)!, parsed.GetValue(FromClient)!, parsed.GetValue(FromName)),
                    new(parsed.GetValue(To)!, parsed.GetValue(ToClient)!),
                    report,
                    cancel
                ),
            From,
            FromClient,
            FromName,
            To,
            ToClient
        );
}
