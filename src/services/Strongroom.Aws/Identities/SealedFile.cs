using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Strongroom.Files;

namespace Strongroom.Aws.Identities;

/// <summary>One record in a file, encrypted under a key in the same folder. Several processes can use it.</summary>
/// <param name="folder">Created if it does not exist.</param>
/// <param name="name">Name of the file. It is part of the encryption, so a renamed file can't be decrypted.</param>
/// <param name="format">The format number that this version supports.</param>
public class SealedFile<T>(string folder, string name, JsonTypeInfo<T> type, Func<T, int> formatOf, int format)
    where T : class
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _file = Path.Combine(folder, name + ".sealed");
    private readonly string _root = Path.Combine(folder, "root.key");

    /// <summary>Reads the record from the file. Null if there is none.</summary>
    /// <exception cref="IdentityException">The file can't be read, or was changed.</exception>
    public T? Read()
    {
        if (!File.Exists(_file))
        {
            return null;
        }

        using var root = ServerRoot.Open(_root);
        var plaintext = root.Open(name, File.ReadAllBytes(_file))
            ?? throw new IdentityException($"{_file} can't be decrypted: it was changed, or does not belong to the root.key in the same folder.");
        var record = JsonSerializer.Deserialize(plaintext, type) ?? throw new IdentityException($"{_file} is empty.");
        if (formatOf(record) != format)
        {
            throw new IdentityException($"{_file} has format {formatOf(record)}, but this version supports only format {format}.");
        }

        return record;
    }

    /// <summary>Replaces the record. When this returns, the new record is durable.</summary>
    public T Change(Func<T?, T> change)
    {
        Directory.CreateDirectory(folder, OwnerOnly | UnixFileMode.UserExecute);
        using var fileLock = FileLock.Take(_file + ".lock");
        var changed = change(Read());
        using var root = ServerRoot.OpenOrCreate(_root);
        DurableFile.Replace(_file, root.Seal(name, JsonSerializer.SerializeToUtf8Bytes(changed, type)), OwnerOnly);
        return changed;
    }
}
