namespace Strongroom.Deployment.Disk.Backups;

/// <summary>An operator's file with a region key in hexadecimal digits.</summary>
internal sealed class RegionKeyFile(string path)
{
    public const int KeyBytes = 32;

    public bool Exists => File.Exists(path);

    public bool HasFolder => Directory.Exists(Path.GetDirectoryName(path));

    /// <exception cref="RefusalException">The text is not a region key.</exception>
    public static string Parse(string text, string file)
    {
        var key = text.Trim();
        if (key.Length != 2 * KeyBytes || !key.All(char.IsAsciiHexDigit))
        {
            throw new RefusalException($"{file} is not a region key: it must have {2 * KeyBytes} hexadecimal digits.");
        }

        return key;
    }

    /// <exception cref="RefusalException">The file is missing, or does not contain a region key.</exception>
    public string Read()
    {
        if (!Exists)
        {
            throw new RefusalException($"There is no file {path}.");
        }

        return Parse(RepeatedInput.Read("region key", path, SavedText.ReadFile), path);
    }

    public void Write(string key) => PrivateFile.Write(path, key + "\n");
}
