using Strongroom.Migration.KmipObjects;

namespace Strongroom.AdminCli.Migration;

/// <summary><c>strongroom migrate kmip</c> is a KMIP client of both servers.</summary>
internal static class MigrateKmipCommand
{
    private static readonly Option<string> From = new("--from")
    {
        Description = "the server that has the objects",
        HelpName = "HOST:PORT",
        Required = true,
    };
    private static readonly Option<string> FromClient = new("--from-client")
    {
        Description = "a folder with that server's CA in ca.crt, and a client's certificate and key in client.pem",
        HelpName = "FOLDER",
        Required = true,
    };
    private static readonly Option<string?> FromName = new("--from-name")
    {
        Description = "the name in that server's certificate (default: HOST)",
        HelpName = "NAME",
    };
    private static readonly Option<string> To = new("--to")
    {
        Description = "the server that gets the copies",
        HelpName = "HOST:PORT",
        Required = true,
    };
    private static readonly Option<string> ToClient = new("--to-client")
    {
        Description = "the same folder for this server, as `kmip create-client` writes it",
        HelpName = "FOLDER",
        Required = true,
    };

    public static Command Create() =>
        MigrateCommand.Source(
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
