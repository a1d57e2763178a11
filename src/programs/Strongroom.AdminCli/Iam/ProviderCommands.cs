using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.WebIdentity;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam oidc-provider</c> manages the issuers whose tokens AssumeRoleWithWebIdentity accepts.</summary>
internal static class ProviderCommands
{
    private static readonly Argument<string> Issuer = new("ISSUER") { Description = "the issuer's URL, exactly as in the claim iss of its tokens" };

    private static readonly Option<string[]> Audiences = new("--audience")
    {
        Description = "an audience that tokens may have. Repeat it for several",
        HelpName = "AUDIENCE",
        Required = true,
    };

    private static readonly Option<string?> Keys = new("--keys")
    {
        Description = "the issuer's public keys, as a JSON Web Key Set. Default: the servers fetch them from the issuer",
        HelpName = "FILE",
    };

    private static readonly Option<string?> Authorities = new("--ca")
    {
        Description = "the CA of the issuer's web server, in PEM. Default: the CAs that each machine trusts",
        HelpName = "FILE",
    };

    private static readonly Option<bool> SystemCas = new("--system-cas") { Description = "remove an existing provider's stored keys, CA and thumbprints" };

    public static Command Create() =>
        ExampleHelp.Group(
            "oidc-provider",
            "Manage OpenID Connect providers, whose tokens let pods and CI jobs assume roles.",
            "strongroom iam oidc-provider list",
            DeploymentCommand.Create(
                "create",
                "Register an issuer, or replace its audiences. The source of its keys changes only with an option. Existing sessions continue.",
                "strongroom iam oidc-provider create https://gitlab.example.com --audience strongroom",
                PutAsync,
                IamCommand.Account,
                Issuer,
                Audiences,
                Keys,
                Authorities,
                SystemCas
            ),
            DeploymentCommand.Create("list", "List the providers of all accounts.", "strongroom iam oidc-provider list", List, CommandLineOptions.Json),
            DeploymentCommand.Create(
                "delete",
                "Delete a provider. The sessions that began with its tokens end at once.",
                "strongroom iam oidc-provider delete https://gitlab.example.com",
                DeleteAsync,
                IamCommand.Account,
                Issuer
            )
        );

    private static async Task PutAsync(ParseResult parsed, CancellationToken cancel)
    {
        var hasKeysOrCa = parsed.GetValue(Keys) is not null || parsed.GetValue(Authorities) is not null;
        if (parsed.GetValue(SystemCas) && hasKeysOrCa)
        {
            throw new RefusalException("--system-cas can't be combined with --keys or --ca.", "Choose one source of the issuer's keys.");
        }

        var keys = await ReadCheckedFileAsync(parsed.GetValue(Keys), IssuerFiles.CheckKeys, cancel);
        var authorities = await ReadCheckedFileAsync(parsed.GetValue(Authorities), IssuerFiles.CheckAuthorities, cancel);
        var output = await IamCommand.RunOperationAsync(
            parsed,
            "PutOpenIDConnectProvider",
            cancel,
            ("Url", parsed.GetValue(Issuer)),
            ("ClientIDList", Aws.Members.Array(parsed.GetValue(Audiences)!.Select(audience => (JsonNode)audience)).ToJsonString()),
            ("TrustsSystem", parsed.GetValue(SystemCas) ? "true" : null),
            ("Keys", keys),
            ("Authorities", authorities)
        );
        Screen.Done($"trust policies can name {output["Arn"]}");

        // Only warn if the keys can't be fetched: the issuer may start later, or the servers may use another proxy.
        var stored = Array.Find(IamCommand.ReadRecord(parsed).AllProviders(), provider => provider.Arn == output["Arn"]);
        if (stored is not null && await IssuerKeys.FindFetchFaultAsync(stored).WaitAsync(cancel) is { } fault)
        {
            Screen.Warning($"The issuer's keys can't be fetched: {fault.TrimEnd('.')}. Check the issuer's URL and --ca, or use --keys.");
        }
    }

    // Returns null if no file is named. Checks the text now, so that a private key in it never reaches the trail.
    private static async Task<string?> ReadCheckedFileAsync(string? file, Func<string, string> check, CancellationToken cancel)
    {
        if (file is null)
        {
            return null;
        }

        if (!File.Exists(file))
        {
            throw new RefusalException($"{file} does not exist.");
        }

        if (new FileInfo(file).Length > IssuerFiles.MaxLength)
        {
            throw new RefusalException($"{file} has more than {IssuerFiles.MaxLength} bytes.");
        }

        return check(await RepeatedInput.ReadTextAsync(file, cancel));
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        await IamCommand.RunOperationAsync(parsed, "DeleteOpenIDConnectProvider", cancel, ("Url", parsed.GetValue(Issuer)));
        Screen.Done($"deleted the provider {parsed.GetValue(Issuer)}; its sessions are refused");
    }

    private static void List(ParseResult parsed)
    {
        var providers = IamCommand.ReadRecord(parsed).AllProviders();
        Results.Print(parsed, ["provider", "audiences", "keys"], providers, provider =>
            [provider.Arn, Cell.List(provider.Audiences), provider.Keys is null ? "fetched" : "stored"]
        );
    }
}
