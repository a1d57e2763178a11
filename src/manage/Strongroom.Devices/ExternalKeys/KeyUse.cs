using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;
using Strongroom.Files;

namespace Strongroom.Devices.ExternalKeys;

/// <summary>One use of an external key by an HSM.</summary>
/// <param name="Key">The value of --external-key.</param>
/// <param name="VariablesFile">The value of --external-key-env, or "".</param>
/// <param name="Hsm">The HSM to which the secret belongs.</param>
/// <param name="IsTrial">Whether to refuse a set-up that works now, but would not work when the machine starts.</param>
internal sealed record KeyUse(Layout Layout, string Key, string VariablesFile, string Hsm, bool IsTrial)
{
    /// <inheritdoc cref="PinGuard.IsUnattended"/>
    public bool IsUnattended { get; init; }

    /// <summary>Reads the lines NAME=VALUE. No message contains a value, because it can be a secret.</summary>
    public Dictionary<string, string> ReadVariables()
    {
        var variables = new Dictionary<string, string>();
        var lines = VariablesFile is "" ? [] : ReadPrivate(VariablesFile).Split('\n', StringSplitOptions.TrimEntries);
        foreach (var (index, line) in lines.Index().Where(line => line.Item is not ("" or ['#', ..])))
        {
            var parts = line.Split('=', 2);
            var isValidName = parts[0] is not "" && parts[0].All(c => char.IsAsciiLetterOrDigit(c) || c == '_');
            var hasUnquotedValue = parts is [_, not ""] && parts[1][0] is not ('"' or '\'');
            if (!isValidName || !hasUnquotedValue || !variables.TryAdd(parts[0], parts[1]))
            {
                throw new RefusalException(
                    $"Line {index + 1} of {VariablesFile} is invalid.",
                    "Write each variable once, as NAME=VALUE, without quotation marks or export."
                );
            }
        }

        return variables;
    }

    /// <summary>Returns the path. In a trial, it refuses a path that is hidden from the systemd service.</summary>
    public string RequireVisible(string path)
    {
        if (IsTrial && ServiceUnit.FindInstalled(Layout) is not null && ServiceUnit.FindHiddenFolder(path) is { } folder)
        {
            throw new RefusalException($"The service can't see {path}, because it is below {folder}.", "Move it, for example to /etc/strongroom.");
        }

        return path;
    }

    /// <summary>Reads a file that can contain a secret.</summary>
    public string ReadPrivate(string path)
    {
        RequireVisible(path);
        if (IsTrial && (File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherWrite)) != 0)
        {
            throw new RefusalException($"All users have access to {path}.", "Run chmod o-rw on it.");
        }

        return SavedText.ReadFile(path);
    }
}
