namespace Strongroom.Deployment.Disk.Clients;

/// <summary>DIR/env. A shell sources this file to use the cluster. It may contain the password of a crypto user, so it is created for only its owner.</summary>
public static class ShellEnvironment
{
    private const string DirectoryLine = "export STRONGROOM_DIR=";
    private const string ModuleLine = "export STRONGROOM_PKCS11_MODULE=";
    private const string ConfigurationLine = "export STRONGROOM_PKCS11_CONFIG=";
    private const string PathLine = """case ":$PATH:" in *":$STRONGROOM_DIR/bin:"*) ;; *) export PATH="$STRONGROOM_DIR/bin:$PATH" ;; esac""";
    private const string SharedEndpointLine = """if [ -r "$STRONGROOM_DIR/endpoint/env" ]; then . "$STRONGROOM_DIR/endpoint/env"; fi""";
    private const string OwnEndpointLine = """if [ -r "$STRONGROOM_DIR/endpoint-env" ]; then . "$STRONGROOM_DIR/endpoint-env"; fi""";

    // Without these lines, a shell that has sourced the env of another deployment would still use that deployment's users, or send requests to its KMS. AWS's
    // variables are unset only if they belong to that deployment's endpoint.
    private const string SavePreviousDirLine = "STRONGROOM_EARLIER=${STRONGROOM_DIR:-}";
    private const string UnsetPreviousScript = """
        if [ -n "$STRONGROOM_EARLIER" ] && [ "$STRONGROOM_EARLIER" != "$STRONGROOM_DIR" ]; then
            # Leave nothing of the deployment whose env was sourced before.
            unset STRONGROOM_PKCS11_MODULE STRONGROOM_PKCS11_CONFIG STRONGROOM_CLI_CONFIG STRONGROOM_TOKEN_LABEL
            # A restored copy of the same cluster has the same users.
            if [ "$(grep -os 'cluster-[a-z2-7]*' "$STRONGROOM_EARLIER/client/strongroom-pkcs11.json")" != "$(grep -os 'cluster-[a-z2-7]*' "$STRONGROOM_DIR/client/strongroom-pkcs11.json")" ]; then
                unset STRONGROOM_PIN CLOUDHSM_PIN CLOUDHSM_ROLE
            fi
            if [ "${AWS_CA_BUNDLE:-}" = "$STRONGROOM_EARLIER/client/endpoint-ca.crt" ]; then
                unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_REGION AWS_DEFAULT_REGION AWS_CA_BUNDLE AWS_IGNORE_CONFIGURED_ENDPOINT_URLS
                unset AWS_ENDPOINT_URL AWS_ENDPOINT_URL_STS AWS_ENDPOINT_URL_CLOUDHSM_V2 AWS_ENDPOINT_URL_KMS
            fi
            # `strongroom dev --endpoints` sets only the endpoints of some services, and no CA.
            if [ -n "${AWS_ENDPOINT_URL_KMS:-}" ] && grep -qsF "$AWS_ENDPOINT_URL_KMS" "$STRONGROOM_EARLIER/endpoint/env"; then
                [ "${AWS_ENDPOINT_URL_IAM:-}" != "$AWS_ENDPOINT_URL_KMS" ] || unset AWS_ENDPOINT_URL_IAM AWS_ENDPOINT_URL_STS AWS_ENDPOINT_URL_CLOUDHSM_V2
                unset AWS_ENDPOINT_URL_KMS
            fi
            case ":$PATH:" in *":$STRONGROOM_EARLIER/bin:"*)
                PATH=":$PATH:"
                PATH="${PATH%%":$STRONGROOM_EARLIER/bin:"*}:${PATH#*":$STRONGROOM_EARLIER/bin:"}"
                PATH="${PATH#:}"
                PATH="${PATH%:}" ;;
            esac
        fi
        unset STRONGROOM_EARLIER
        """;

    /// <param name="pin">The applications' login, as <c>user:password</c>. If null, each application must set it.</param>
    /// <param name="endpoint">The lines for AWS clients. Given on a client, so that an application needs only this file.</param>
    public static void Write(Layout layout, string tokenLabel, string? pin, string[]? endpoint = null)
    {
        string[] login = pin is null
            ? []
            : [$"export STRONGROOM_PIN={ShellWord.Quote(pin)}", "export CLOUDHSM_PIN=\"$STRONGROOM_PIN\"", "export CLOUDHSM_ROLE=crypto-user"];
        WriteLines(layout, [TitleLine(layout), .. FirstLines(layout), .. ExportCluster(layout, tokenLabel), .. login, .. endpoint ?? [], EndpointLine(layout)]);
        ApplicationEnvironment.Write(layout);
    }

    /// <summary>Adds a line to DIR/env that loads the variables for AWS clients.</summary>
    /// <remarks>If DIR/env does not exist yet, it is created with the lines that set the deployment and PATH.</remarks>
    internal static void IncludeEndpoint(Layout layout)
    {
        string[] lines = File.Exists(layout.EnvironmentFile) ? File.ReadAllLines(layout.EnvironmentFile) : [TitleLine(layout), .. FirstLines(layout)];
        if (!lines.Contains(EndpointLine(layout)))
        {
            WriteLines(layout, [.. lines.Where(line => line != SharedEndpointLine), EndpointLine(layout)]);
        }

        ApplicationEnvironment.Write(layout);
    }

    /// <summary>Makes DIR/env source the AWS variables from a file that the servers' user can't write.</summary>
    internal static void UseProtectedEndpointFile(Layout layout)
    {
        var lines = IfPresent.ReadLines(layout.EnvironmentFile);
        if (lines.Contains(SharedEndpointLine))
        {
            WriteLines(layout, lines.Select(line => line == SharedEndpointLine ? OwnEndpointLine : line));
        }
    }

    /// <summary>Returns the DIR for which DIR/env was written. Null without DIR/env.</summary>
    internal static string? FindRoot(Layout layout) => FindValue(IfPresent.ReadLines(layout.EnvironmentFile), DirectoryLine);

    /// <summary>Returns the unquoted rest of the first line with this prefix, or null.</summary>
    internal static string? FindValue(string[] lines, string prefix) =>
        Array.Find(lines, line => line.StartsWith(prefix, StringComparison.Ordinal)) is { } match ? Unquote(match[prefix.Length..]) : null;

    /// <summary>Updates the paths of DIR and the programs in DIR/env and DIR/client/env, if DIR/env exists.</summary>
    /// <remarks>Also adds the lines that unset another deployment's variables, if they are missing. Everything else stays.</remarks>
    internal static void WritePaths(Layout layout)
    {
        if (FindRoot(layout) is null)
        {
            return;
        }

        var lines = File.ReadAllLines(layout.EnvironmentFile);
        var paths = PathLines(layout);
        string UpdatePath(string line) => paths.FirstOrDefault(path => line.StartsWith(path.Begins, StringComparison.Ordinal)).Line ?? line;
        var updated = Array.ConvertAll(lines, UpdatePath);
        if (!updated.Contains(SavePreviousDirLine))
        {
            updated = AddUnsetScript(updated);
        }

        if (!updated.SequenceEqual(lines))
        {
            WriteLines(layout, updated);
        }

        try
        {
            ApplicationEnvironment.Write(layout);
        }
        catch (Exception broken) when (broken is RefusalException or IOException or UnauthorizedAccessException)
        {
            // The HSMs must start even if endpoint.json is damaged. The next start writes the file.
        }
    }

    /// <summary>The first lines. They set the deployment, remove the variables of another one, and add Strongroom's commands to PATH.</summary>
    internal static string[] FirstLines(Layout layout) => [SavePreviousDirLine, ExportDirectory(layout), .. UnsetPreviousScript.Split('\n'), PathLine];

    /// <summary>The lines with which programs find the cluster.</summary>
    internal static string[] ExportCluster(Layout layout, string tokenLabel) =>
        [
            ExportModule(),
            ExportConfiguration(layout),
            "export STRONGROOM_CLI_CONFIG=\"$STRONGROOM_PKCS11_CONFIG\"",
            $"export STRONGROOM_TOKEN_LABEL={ShellWord.Quote(tokenLabel)}",
        ];

    // Surrounds the line that exports DIR with the lines that unset the previous deployment's variables.
    private static string[] AddUnsetScript(string[] lines)
    {
        var index = Array.FindIndex(lines, line => line.StartsWith(DirectoryLine, StringComparison.Ordinal));
        string[] replacement = [SavePreviousDirLine, lines[index], .. UnsetPreviousScript.Split('\n')];
        return [.. lines[..index], .. replacement, .. lines[(index + 1)..]];
    }

    private static void WriteLines(Layout layout, IEnumerable<string> lines) =>
        ApplicationFile.Write(layout, layout.EnvironmentFile, string.Join('\n', lines) + "\n");

    private static string EndpointLine(Layout layout) => layout.HasServersUser ? OwnEndpointLine : SharedEndpointLine;

    private static string Unquote(string word) => word.StartsWith('\'') ? word[1..^1].Replace("'\\''", "'", StringComparison.Ordinal) : word;

    // The lines of DIR/env that contain absolute paths. Begins is the line's prefix.
    private static (string Begins, string Line)[] PathLines(Layout layout) =>
        [
            ("# Written by strongroom", TitleLine(layout)),
            (DirectoryLine, ExportDirectory(layout)),
            (ModuleLine, ExportModule()),
            (ConfigurationLine, ExportConfiguration(layout)),
        ];

    private static string TitleLine(Layout layout) => $"# Written by strongroom. Use it with: . {ShellWord.Quote(layout.EnvironmentFile)}";

    private static string ExportDirectory(Layout layout) => DirectoryLine + ShellWord.Quote(layout.Root);

    private static string ExportModule() => ModuleLine + ShellWord.Quote(InstalledPrograms.Pkcs11Module);

    private static string ExportConfiguration(Layout layout) => ConfigurationLine + ShellWord.Quote(ClientConfiguration.PathIn(layout));
}
