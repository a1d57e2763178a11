using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.AdminCli.Iam;
using Strongroom.Aws.Identities;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom console oidc</c> connects the console to a company's identity provider.</summary>
internal static class ProviderCommand
{
    private static readonly Option<string?> Issuer = new("--issuer") { Description = "the provider's issuer URL", HelpName = "URL" };
    private static readonly Option<string?> ClientId = new("--client-id") { Description = "the console's client id at the provider", HelpName = "ID" };
    private static readonly Option<string?> SecretFile = new("--client-secret-file")
    {
        Description = "file whose first line is the client secret; leave it out for a public client",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Authority = new("--authority")
    {
        Description = "certificate of the private CA of the provider (PEM)",
        HelpName = "FILE",
    };
    private static readonly Option<string[]> Roles = new("--role")
    {
        Description = "members of GROUP get the IAM role ROLE; can be repeated, and the first match counts",
        HelpName = "GROUP=ROLE",
    };
    private static readonly Option<string> Claim = new("--groups-claim")
    {
        Description = "the claim that lists a person's groups; a nested claim has dots, such as realm_access.roles",
        HelpName = "NAME",
        DefaultValueFactory = _ => "groups",
    };
    private static readonly Option<string?> NameClaim = new("--name-claim")
    {
        Description = "the claim that names a person in logs; choose one that people can't change. Default: the verified e-mail address, or else sub",
        HelpName = "NAME",
    };
    private static readonly Option<string> Scopes = new("--scopes")
    {
        Description = "the scopes to request, separated by spaces",
        HelpName = "SCOPES",
        DefaultValueFactory = _ => "openid email",
    };
    private static readonly Option<bool> Remove = new("--remove") { Description = "remove the provider" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "oidc",
            "Let people log in to the console with OpenID Connect. This replaces the previous provider and ends all sessions.",
            "strongroom console oidc --issuer https://login.example.com --client-id strongroom --client-secret-file secret.txt --role security=auditor",
            RunAsync,
            CommandLineOptions.Directory,
            IamCommand.Account,
            Issuer,
            ClientId,
            SecretFile,
            Authority,
            Roles,
            Claim,
            NameClaim,
            Scopes,
            Remove
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var setup = ConsoleCommand.Setup(parsed);
        var settings = setup.Read() with { Provider = parsed.GetValue(Remove) ? null : Read(parsed) };
        await setup.ApplyAsync(settings, cancel);
        if (settings.Provider is not null)
        {
            Screen.Line($"Register this redirect URI at the provider: {new Uri(settings.PublicAddress, "login/callback")}");
        }

        return 0;
    }

    private static ProviderSettings Read(ParseResult parsed)
    {
        if (parsed.GetValue(Issuer) is not { } issuer || parsed.GetValue(ClientId) is not { } client || parsed.GetValue(Roles) is not [_, ..] roles)
        {
            throw new RefusalException("Give --issuer, --client-id and at least one --role. To remove the provider, give --remove.");
        }

        var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        var account = record.Account(parsed.GetValue(IamCommand.Account));
        return new ProviderSettings(issuer, client, parsed.GetValue(Claim)!, parsed.GetValue(Scopes)!, [.. roles.Select(Map)])
        {
            NameClaim = parsed.GetValue(NameClaim),
            ClientSecret = parsed.GetValue(SecretFile) is { } file ? RepeatedInput.Read("secret", file, ReadSecret) : null,
            Authorities = parsed.GetValue(Authority) is { } authority ? RepeatedInput.Read("authorities", authority, ReadAuthorities) : null,
        };

        // Groups from a directory may contain =.
        GroupRole Map(string pair)
        {
            var at = pair.LastIndexOf('=');
            return at > 0
                ? new GroupRole(pair[..at], record.FindRole(account, pair[(at + 1)..]).Id)
                : throw new RefusalException($"--role {pair} does not have the form GROUP=ROLE.");
        }
    }

    private static string ReadSecret(string file) => Encoding.UTF8.GetString(SecretInput.Read(file, "Client secret"));

    private static string ReadAuthorities(string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPemFile(file);
        }
        catch (CryptographicException)
        {
            certificates.Clear();
        }

        return certificates.Count > 0 ? certificates.ExportCertificatePems() : throw new RefusalException($"{file} contains no certificate in PEM.");
    }
}
