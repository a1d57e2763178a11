using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.AdminCli.Iam;
using Strongroom.Aws.Identities;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Servers;

/// <summary><c>strongroom console oidc enable</c> connects the console to a company's identity provider.</summary>
internal static class ProviderCommand
{
    private static readonly Option<string> Issuer = NewOption.Required("--issuer", "the provider's issuer URL", "URL");
    private static readonly Option<string?> ClientId = new("--client-id") { Description = "the console's client id at the provider", HelpName = "ID" };
    private static readonly Option<string?> SecretFile = new("--client-secret-file")
    {
        Description = "file whose first line is the client secret; leave it out for a public client",
        HelpName = "FILE",
    };
    private static readonly Option<string?> Authority = new("--ca") { Description = "certificate of the private CA of the provider (PEM)", HelpName = "FILE" };
    private static readonly Option<string[]> Roles = new("--group-role")
    {
        Description = "members of GROUP get the IAM role ROLE; can be repeated, and the first match counts",
        HelpName = "GROUP=ROLE",
    };
    private static readonly Option<string> Claim = NewOption.WithDefault(
        "--groups-claim",
        "the claim that lists a person's groups; a nested claim has dots, such as realm_access.roles",
        "NAME",
        "groups"
    );
    private static readonly Option<string?> NameClaim = new("--name-claim")
    {
        Description = "the claim that names a person in logs; choose one that people can't change. Default: the verified e-mail address, or else sub",
        HelpName = "NAME",
    };
    private static readonly Option<string> Scopes = NewOption.WithDefault("--scopes", "the scopes to request, separated by spaces", "SCOPES", "openid email");

    public static Command Create() =>
        ExampleHelp.Group(
            "oidc",
            "Connect the console to an identity provider.",
            DeploymentCommand.Create(
                "enable",
                "Let people log in to the console with OpenID Connect. This replaces the previous provider and ends all sessions.",
                "strongroom console oidc enable --issuer https://login.example.com --client-id strongroom --client-secret-file secret.txt --group-role security=auditor",
                EnableAsync,
                IamCommand.Account,
                Issuer,
                ClientId,
                SecretFile,
                Authority,
                Roles,
                Claim,
                NameClaim,
                Scopes
            ),
            DeploymentCommand.Create("disable", "Remove the provider.", "strongroom console oidc disable", DisableAsync)
        );

    private static async Task EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        var setup = ConsoleCommand.CreateSetup(parsed);
        var settings = setup.Read() with { Provider = ReadSettings(parsed) };
        await setup.ApplyAsync(settings, cancel);
        Screen.Line($"Register this redirect URI at the provider: {new Uri(settings.PublicAddress, "login/callback")}");
    }

    private static async Task DisableAsync(ParseResult parsed, CancellationToken cancel)
    {
        var setup = ConsoleCommand.CreateSetup(parsed);
        await setup.ApplyAsync(setup.Read() with { Provider = null }, cancel);
    }

    internal static ProviderSettings ReadSettings(ParseResult parsed)
    {
        if (parsed.GetValue(ClientId) is not { } clientId || parsed.GetValue(Roles) is not [_, ..] roles)
        {
            throw new RefusalException("Give --client-id and at least one --group-role.");
        }

        var issuer = parsed.GetValue(Issuer)!;
        var record = IamCommand.ReadRecord(parsed);
        var account = record.ResolveAccount(parsed.GetValue(IamCommand.Account));
        return new ProviderSettings(issuer, clientId, parsed.GetValue(Claim)!, parsed.GetValue(Scopes)!, [.. roles.Select(ToGroupRole)])
        {
            NameClaim = parsed.GetValue(NameClaim),
            ClientSecret = parsed.GetValue(SecretFile) is { } file ? RepeatedInput.Read("secret", file, ReadSecret) : null,
            Authorities = parsed.GetValue(Authority) is { } authority ? RepeatedInput.Read("authorities", authority, ReadAuthorities) : null,
        };

        GroupRole ToGroupRole(string pair) => ParseGroupRole(pair, role => record.FindRole(account, role).Id);
    }

    // Splits GROUP=ROLE at the last "=", because the name of an LDAP group can contain "=".
    internal static GroupRole ParseGroupRole(string pair, Func<string, string> findRoleId)
    {
        var separator = pair.LastIndexOf('=');
        return separator > 0
            ? new GroupRole(pair[..separator], findRoleId(pair[(separator + 1)..]))
            : throw new RefusalException($"--group-role {pair} does not have the form GROUP=ROLE.");
    }

    private static string ReadSecret(string file) => Encoding.UTF8.GetString(SecretInput.Read(file, "Client secret"));

    internal static string ReadAuthorities(string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(SavedText.ReadPemFile(file));
        }
        catch (CryptographicException)
        {
            certificates.Clear(); // a damaged file is refused like an empty one
        }

        return certificates.Count > 0 ? certificates.ExportCertificatePems() : throw new RefusalException($"{file} contains no certificate in PEM.");
    }
}
