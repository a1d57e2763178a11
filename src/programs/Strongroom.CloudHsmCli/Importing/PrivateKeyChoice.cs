using Strongroom.KeyFiles;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>Chooses the key of a file that <c>key import</c> sends to the HSM.</summary>
internal static class PrivateKeyChoice
{
    /// <summary>Returns the first private key, with a note for everything else in the file.</summary>
    /// <param name="mustBeOnly">Whether to refuse a file with several keys.</param>
    /// <param name="password">Called only if the file is encrypted. The result is cleared.</param>
    public static ClearKey Read(string path, byte[] file, bool mustBeOnly, Func<byte[]> password)
    {
        List<string> notes = [];
        string? failure = null;
        KeyFileReader? reader = null;
        using var contents = reader = new KeyFileReader(_ => reader!.Keys is [] ? [password()] : throw new KeyFileException("it is encrypted"), Skip);
        contents.Read(path, file);
        failure ??= contents.Keys switch
        {
            [] => "it contains no private key. `strongroom migrate files` imports certificates",
            [_, _, ..] when mustBeOnly => $"it contains {contents.Keys.Count} private keys. `strongroom migrate files` imports all of them",
            [var first, ..] => first.Obstacle,
        };
        var key = failure is null ? contents.Keys[0] : throw new KeyFileException($"{path}: {failure}");
        notes.AddRange(contents.Keys.Skip(1).Select(other => $"not imported: the further {other.Kind} key {other.Label}"));
        notes.AddRange(contents.Certificates.Select(certificate => $"not imported: the certificate {certificate.Subject}"));
        return new(Cko.PrivateKey, key.Type, [.. key.PrivateKey]) { Notes = key.IsForPss ? [FileKey.PssNote, .. notes] : [.. notes] };

        // If the first key can't be read, a later one must not take its place.
        void Skip(SkippedEntry entry)
        {
            var reason = string.Join(' ', [entry.Reason.Replace("passphrase", "password", StringComparison.Ordinal), .. entry.Remedy]);
            failure ??= reader!.Keys is [] && entry.Kind is not ("certificate" or "entry") ? reason : null;
            failure ??=
                mustBeOnly && entry.Kind == "private key"
                    ? $"it also contains the private key {entry.Name}. `strongroom migrate files` reads several keys"
                    : null;
            notes.Add($"not imported: {entry.Kind} {entry.Name}: {reason}");
        }
    }
}
