namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The folder in DIR/customer in which <c>quickstart</c> runs the tools of one example.</summary>
public sealed class ExampleFolder(Layout layout, string name)
{
    public string Folder => Path.Combine(layout.Customer, name);

    public bool HasKeyId => File.Exists(KeyIdFile);

    private string KeyIdFile => Path.Combine(Folder, "key-id");

    public void Create() => Directory.CreateDirectory(Folder, PrivateFile.OwnerOnlyDirectory);

    public string ReadKeyId() => File.ReadAllText(KeyIdFile).Trim();

    public void WriteKeyId(string id) => PrivateFile.Write(KeyIdFile, id);

    public void WriteMessage(string text) => File.WriteAllText(Path.Combine(Folder, "message.txt"), text);

    public void WriteCiphertext(byte[] ciphertext) => File.WriteAllBytes(Path.Combine(Folder, "message.encrypted"), ciphertext);
}
