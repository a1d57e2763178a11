namespace Strongroom.KeyFiles;

/// <summary>A file contains no usable key. The message names the cause.</summary>
public sealed class KeyFileException(string message, Exception? inner = null) : Exception(message, inner)
{
    internal const string WrongPassphrase = "the passphrase is wrong";

    /// <summary>Whether only the file's protection is the problem, so that OpenSSL can convert the file.</summary>
    internal bool IsConvertible { get; init; }

    internal static KeyFileException Unsupported(string protection) =>
        new($"it is protected with {protection}, which is not supported") { IsConvertible = true };

    /// <summary>For a failed check that can't tell a wrong passphrase from a damaged file.</summary>
    internal static KeyFileException NotOpened() => new($"{WrongPassphrase}, or the file was changed");

    internal static string NameOf(string oid) => new Oid(oid, null).FriendlyName ?? oid;

    internal bool IsDamage { get; init; }
}
