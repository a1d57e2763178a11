using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>Bytes that the user gives either as base64 on the command line or as a file.</summary>
internal sealed class BinaryInput(string name, string what)
{
    private const int MaxFile = 1 << 20;

    private readonly Option<string?> _text = new(name) { Description = $"{what}, base64", HelpName = "BASE64" };
    private readonly Option<string?> _path = new(name + "-path") { Description = $"{what}, a file", HelpName = "PATH" };

    public Option[] Options => [_text, _path];

    /// <summary>Returns the bytes as a stream, for data of any length.</summary>
    public Stream Open(Call call) =>
        (call.Get(_text), call.Get(_path)) switch
        {
            ({ } text, null) => new MemoryStream(Decode(text)),
            (null, { } path) => File.OpenRead(path),
            _ => throw new CommandRefusedException($"Give either {_text.Name} or {_path.Name}"),
        };

    /// <summary>Returns the bytes, at most 1 MiB. The file can be a pipe.</summary>
    public byte[] Read(Call call)
    {
        using var stream = Open(call);
        var bytes = new byte[MaxFile + 1];
        var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return length <= MaxFile ? bytes[..length] : throw new CommandRefusedException($"{_path.Name}: the file is larger than {MaxFile} bytes");
    }

    private byte[] Decode(string text)
    {
        try
        {
            return TypedBase64.Decode(text);
        }
        catch (FormatException e)
        {
            throw new CommandRefusedException($"{_text.Name} is not base64", e);
        }
    }
}
