using System.Text;
using Strongroom.Files;

namespace Strongroom.HsmHost.RootsOfTrust.External;

/// <summary>Describes the content of the file of --external-key-env for approvers.</summary>
internal static class VariablesText
{
    private const int MaxFileBytes = 16 << 10;

    // Anybody can list requests, and any other value may be a PIN.
    private static readonly string[] ShownVariables = ["AWS_ENDPOINT_URL", "AWS_ACCESS_KEY_ID", "AWS_CA_BUNDLE"];

    /// <summary>Lists a file's variables and its checksum, for approvers. Returns "" if the path is null.</summary>
    /// <param name="root">The checksum is an HMAC under this key, so readers can't use it to guess a PIN.</param>
    /// <exception cref="StateException">The file is too long or can't be read.</exception>
    public static string DescribeFile(string? file, RootKey root)
    {
        if (file is null)
        {
            return "";
        }

        var content = Read(file);
        using var key = root.Derive("checksum of variables");
        var checksum = new byte[HmacSha256.Size];
        HmacSha256.Compute(key.Span, content, checksum);
        var variables = Encoding.UTF8.GetString(content).Split('\n', StringSplitOptions.TrimEntries).Select(Describe).OfType<string>();
        return $" [{string.Join(", ", variables)}] (checksum {Convert.ToHexStringLower(checksum)})";
    }

    // Formats a NAME=VALUE line for approvers, and hides a value that may be secret. Returns null for other lines.
    private static string? Describe(string line)
    {
        // The value must not be empty or begin with "=".
        if (line.Split('=', 2) is not [var name, [not '=', ..] value] || !name.All(IsNameCharacter))
        {
            return null;
        }

        // A URL with @ can contain a password. A space could imitate the next variable.
        var isShown = ShownVariables.Contains(name) && !value.Contains('@', StringComparison.Ordinal);
        return isShown ? OperationTexts.Escape(line).Replace(" ", "\\u0020", StringComparison.Ordinal) : $"{name}=(hidden)";

        static bool IsNameCharacter(char letter) => char.IsAsciiLetterOrDigit(letter) || letter == '_';
    }

    private static byte[] Read(string file)
    {
        try
        {
            var content = new byte[MaxFileBytes + 1];
            using var stream = File.OpenRead(file);
            var length = stream.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
            return length <= MaxFileBytes
                ? content[..length]
                : throw new StateException($"{file} is too long to show to approvers. Shorten it, or add --shares");
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw new StateException(
                $"the HSM can't read --external-key-env: {failed.Message} Move the file to /etc/strongroom, and let the HSM's user read it"
            );
        }
    }
}
