using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Disk.Clients;

/// <summary>
/// The environment variables that a shell needs so that AWS clients use this deployment, and none of them connects to AWS by mistake. The requests of every
/// service go to the endpoint. The region is not a region of AWS. The only trusted CA is the endpoint's CA, so a client that connects to AWS anyway sends
/// nothing there.
/// </summary>
public static class EndpointEnvironment
{
    // As in the names of the variables AWS_ENDPOINT_URL_….
    private static readonly string[] Services = ["STS", "CLOUDHSM_V2", "KMS"];

    private static readonly string[] CredentialVariables = ["AWS_ACCESS_KEY_ID", "AWS_PROFILE", "AWS_DEFAULT_PROFILE"];

    // The AWS CLI in Debian 12 (2.9) does not know these variables. If the user also gives --endpoint-url, it comes later on the command line and is used.
    private const string Wrapper = """
        #!/bin/sh
        # Written by strongroom. Calls the next aws on PATH with this deployment's endpoint, because versions before 2.13 ignore AWS_ENDPOINT_URL and would call AWS.
        IFS=:
        for folder in $PATH; do
            # A shell that has sourced the env of two deployments has two of these files on PATH.
            if [ -x "$folder/aws" ] && ! grep -q '^# Written by strongroom' "$folder/aws"; then
                [ -n "${AWS_ENDPOINT_URL:-}" ] || exec "$folder/aws" "$@"
                exec "$folder/aws" --endpoint-url "$AWS_ENDPOINT_URL" "$@"
            fi
        done
        echo "aws: the AWS CLI is not installed (the package awscli, or on Ubuntu 24.04 the snap aws-cli)" >&2
        exit 127

        """;

    // The service is the first word that is neither an option nor an option's value.
    private const string ChooseEndpoint = """
        is_value=
        for word; do
            case $is_value$word in
                --*=* | --debug | --no-* | --cli-auto-prompt) ;;
                --*) is_value=/ ;;
                /*) is_value= ;;
                COMMANDS) AWS_ENDPOINT_URL=$AWS_ENDPOINT_URL_KMS; break ;;
                *) break ;;
            esac
        done

        """;

    /// <summary>Writes the file that DIR/env sources, and DIR/bin/aws. Does nothing if there is no endpoint.</summary>
    public static void Write(Layout layout)
    {
        var files = new EndpointFiles(layout);
        if (files.Read() is not { } endpoint)
        {
            return;
        }

        // The server and a command can run this at the same time. The lock keeps old data from overwriting new data.
        using var heldLock = FileLock.Take(files.Environment + ".lock");
        if (DevelopmentRecord.Exists(layout) && DevelopmentMode.IsOn(layout))
        {
            // Development uses a dummy key. The endpoint verifies a real key, and would refuse a test's dummy session token.
            Write(layout, endpoint.Url, endpoint.Region, key: ("test", "test"), ListRedirectedServices(DevelopmentRecord.Read(layout)));
            return;
        }

        var adminKey = FindAdministratorKey(files);
        Write(layout, endpoint.Url, endpoint.Region, adminKey is null ? null : (adminKey.Id, adminKey.Secret));
    }

    /// <summary>Writes the AWS variables and DIR/bin/aws.</summary>
    /// <param name="only">The AWS services to redirect to this endpoint. Null redirects all services.</param>
    internal static void Write(Layout layout, string url, string region, (string Id, string Secret)? key, string[]? only = null)
    {
        var files = new EndpointFiles(layout);
        string[] lines =
        [
            "# Written by strongroom. DIR/env sources it. AWS's clients use this deployment, whatever the shell had set before.",
            .. ExportCredentials(key),
            .. only is null ? ExportEndpoint(url, region) : ExportServiceEndpoints(url, region, only),
        ];
        ApplicationFile.WriteIfChanged(layout, files.Environment, string.Join('\n', lines) + "\n", PrivateFile.OwnerOnly);
        var wrapper = only is null ? Wrapper : WrapperFor(only);
        ApplicationFile.WriteIfChanged(layout, Path.Combine(layout.Programs, "aws"), wrapper, PrivateFile.EveryoneExecutes);
        ShellEnvironment.IncludeEndpoint(layout);
    }

    /// <summary>The lines that replace a shell's credentials for AWS.</summary>
    internal static string[] ExportCredentials((string Id, string Secret)? key)
    {
        string[] lines = key is { } given
            ? [$"export AWS_ACCESS_KEY_ID={ShellWord.Quote(given.Id)}", $"export AWS_SECRET_ACCESS_KEY={ShellWord.Quote(given.Secret)}"]
            : ["unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY"];
        return ["unset AWS_SESSION_TOKEN AWS_SECURITY_TOKEN AWS_PROFILE AWS_DEFAULT_PROFILE", .. lines];
    }

    /// <summary>The lines with which AWS clients find the endpoint. STRONGROOM_DIR must be set before them.</summary>
    internal static string[] ExportEndpoint(string url, string region) =>
        [
            $"export AWS_REGION={ShellWord.Quote(region)}",
            "export AWS_DEFAULT_REGION=\"$AWS_REGION\"",
            $"export AWS_ENDPOINT_URL={ShellWord.Quote(url)}",
            .. Services.Select(service => $"export AWS_ENDPOINT_URL_{service}=\"$AWS_ENDPOINT_URL\""),
            "export AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false",
            "export AWS_CA_BUNDLE=\"$STRONGROOM_DIR/client/endpoint-ca.crt\"",
        ];

    /// <summary>Returns the AWS variables for a program that Strongroom starts itself.</summary>
    /// <exception cref="RefusalException">There is no endpoint, or its administrator has no access key.</exception>
    public static IReadOnlyDictionary<string, string> Variables(Layout layout)
    {
        var files = new EndpointFiles(layout);
        var endpoint = files.Read() ?? throw new RefusalException($"{layout.Root} has no endpoint for AWS's clients.");
        var key = FindAdministratorKey(files) ?? throw new RefusalException($"The user {EndpointFiles.Administrator} has no access key any more.");
        return new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = key.Id,
            ["AWS_SECRET_ACCESS_KEY"] = key.Secret,
            ["AWS_SESSION_TOKEN"] = "",
            ["AWS_PROFILE"] = "",
            ["AWS_REGION"] = endpoint.Region,
            ["AWS_DEFAULT_REGION"] = endpoint.Region,
            ["AWS_ENDPOINT_URL"] = endpoint.Url,
            ["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"] = "false",
            ["AWS_CA_BUNDLE"] = files.Authority,
        };
    }

    /// <summary>Returns the address and credentials for this deployment's KMS.</summary>
    /// <remarks>
    /// Uses the shell's credentials if they are for this deployment, or if there is no administrator's key.
    /// If the shell has none, uses those of DIR/env.
    /// </remarks>
    /// <param name="shell">Returns the value of an environment variable.</param>
    /// <exception cref="RefusalException">The shell has other credentials. Its user does not expect to act as the administrator.</exception>
    public static KmsAccess KmsAccessOf(Layout layout, Func<string, string?> shell)
    {
        var files = new EndpointFiles(layout);
        var endpoint = files.Read() ?? throw EndpointFiles.NoEndpointRefusal(layout);
        var usesShell = UsesShellCredentials(files, endpoint, shell);
        if (!usesShell && Array.Find(CredentialVariables, name => !string.IsNullOrEmpty(shell(name))) is { } variable)
        {
            throw new RefusalException(
                $"Nothing was done, because {variable} is set, but does not name an access key of this deployment.",
                $"Export your access key and AWS_ENDPOINT_URL={endpoint.Url}. Or, to act as the IAM user {EndpointFiles.Administrator}, run:\n. {ShellWord.Quote(layout.EnvironmentFile)}"
            );
        }

        return KmsAccess.Read(usesShell ? ReadShellVariable : Variables(layout).GetValueOrDefault);

        string? ReadShellVariable(string name) =>
            name switch
            {
                "AWS_ENDPOINT_URL_KMS" => endpoint.Url,
                "AWS_CA_BUNDLE" => files.Authority,
                "AWS_DEFAULT_REGION" => shell(name) ?? endpoint.Region,
                _ => shell(name),
            };
    }

    // The shell's access key is used if there is no administrator's key, or if it is meant for this deployment.
    private static bool UsesShellCredentials(EndpointFiles files, EndpointRecord endpoint, Func<string, string?> shell)
    {
        if (FindAdministratorKey(files) is null)
        {
            return true;
        }

        if (shell("AWS_ACCESS_KEY_ID") is not { Length: > 0 } accessKeyId)
        {
            return false;
        }

        string?[] urls = [shell("AWS_ENDPOINT_URL"), shell("AWS_ENDPOINT_URL_KMS")];
        var deploymentKeys = files.Identities.Read().Record.Users.SelectMany(user => user.Keys);
        return urls.Any(url => url == endpoint.Url || IsOtherName(endpoint, url)) || deploymentKeys.Any(key => key.Id == accessKeyId);
    }

    // Whether the URL has one of the endpoint's other names, such as its load balancer's.
    private static bool IsOtherName(EndpointRecord endpoint, string? url)
    {
        if (endpoint.IsOfDrill || !Uri.TryCreate(url, UriKind.Absolute, out var uri))
        {
            return false;
        }

        // At any other port, a name such as localhost may lead to another KMS.
        var isUsualPort = uri.Port == endpoint.Port || uri.IsDefaultPort;
        return isUsualPort && endpoint.AllNames.Contains(uri.IdnHost, StringComparer.OrdinalIgnoreCase);
    }

    // Null if the requests of all services go to the endpoint.
    private static string[]? ListRedirectedServices(DevelopmentRecord record) =>
        record switch
        {
            { SetsOnlyKmsEndpoint: true } => ["KMS"],
            { SetsOnlyOwnEndpoints: true } => [.. Services, "IAM"],
            _ => null,
        };

    // Returns the script for DIR/bin/aws that redirects only these services.
    private static string WrapperFor(string[] services)
    {
        // A service name such as CLOUDHSM_V2 becomes the AWS CLI's command cloudhsmv2.
        var commands = string.Join(" | ", services).Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();
        var endpointChoice = ChooseEndpoint.Replace("COMMANDS", commands, StringComparison.Ordinal);
        const string InsertBefore = "IFS=:";
        return Wrapper.Replace(InsertBefore, endpointChoice + InsertBefore, StringComparison.Ordinal);
    }

    private static string[] ExportServiceEndpoints(string url, string region, string[] services) =>
        [
            $"export AWS_REGION={ShellWord.Quote(region)}",
            "export AWS_DEFAULT_REGION=\"$AWS_REGION\"",
            .. services.Select(service => $"export AWS_ENDPOINT_URL_{service}={ShellWord.Quote(url)}"),
            "export AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false",
        ];

    private static AccessKey? FindAdministratorKey(EndpointFiles files) =>
        files.Records.Read().UserOfFirstAccount(EndpointFiles.Administrator)?.Keys.FirstOrDefault();
}
