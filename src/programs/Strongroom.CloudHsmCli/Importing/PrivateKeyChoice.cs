using Strongroom.KeyFiles;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>Chooses the key of a file that <c>key import</c> sends to the HSM.</summary>
internal static class PrivateKeyChoice
{
    /// <summary>Returns the only private key, with a note for everything else in the file.</summary>
    /// <param name="password">Called only if the file is encrypted. The result is cleared.</param>
    public static ClearKey Read(string path, byte[] file, Func<byte[]> password)
    {
        List<SkippedEntry> skipped = [];
        using var contents = new KeyFileReader(_ => [password()], skipped.Add);
        contents.Read(path, file);

        // A part that can't be read may be the key that the user means.
        if (skipped.Find(entry => entry.Kind is not ("certificate" or "entry")) is { } unread)
        {
            throw new KeyFileException($"{path}: {ReasonOf(unread)}");
        }

        var distinctKeys = contents.Keys.DistinctBy(key => Convert.ToHexString(key.PublicKey)).ToArray();
        var failure = distinctKeys switch
        {
            [] => "it contains no private key. `strongroom migrate files` imports certificates",
            [var only] => only.Obstacle, // Null if the key can be imported.
            var several => $"it contains {several.Length} private keys. Save each in its own file, or import all with `strongroom migrate files`",
        };
        var others = skipped
            .Select(entry => $"{entry.Kind} {entry.Name}: {ReasonOf(entry)}")
            .Concat(contents.Certificates.Select(certificate => $"the certificate {certificate.Subject}"));
        return failure is null
            ? contents.Keys[0].ToClearKey(others.Select(other => $"not imported: {other}"))
            : throw new KeyFileException($"{path}: {failure}");
    }

    // Returns the reason and the remedy. This program's prompts say "password", so the message does too.
    private static string ReasonOf(SkippedEntry entry) =>
        string.Join(' ', [entry.Reason.Replace("passphrase", "password", StringComparison.Ordinal), .. entry.Remedy]);
}
