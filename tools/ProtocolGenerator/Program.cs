using Strongroom.ProtocolGenerator;

// Usage: ProtocolGenerator ROOT [--check | --samples FOLDER]
// Writes the codecs and the document from ROOT/src/shared/Strongroom.Wire/protocol.json, and the PKCS#11 numbers for C# from ROOT/native/include.
// With --check it writes nothing, and fails if a generated file is outdated.
// --samples writes sample replies, with which the C fuzzer starts.
if (args is not ([_] or [_, "--check"] or [_, "--samples", _]))
{
    Console.Error.WriteLine("usage: ProtocolGenerator ROOT [--check | --samples FOLDER]\nexample: dotnet run --project tools/ProtocolGenerator -- .");
    return 2;
}

var root = args[0];
var schema = Schema.Load(Path.Combine(root, "src/shared/Strongroom.Wire/protocol.json"));
var broken = Released.Broken(Schema.Load(Path.Combine(root, "src/shared/Strongroom.Wire/protocol.released.json")), schema).ToArray();
if (broken.Length > 0)
{
    Console.Error.WriteLine(
        $"released programs would no longer understand protocol.json: {string.Join("; ", broken)}.\nLeave released fields as they are. Append a field with 'since' and a new version, or add a function."
    );
    return 1;
}

if (args is [_, _, var folder])
{
    var number = 0;
    foreach (var sample in new Samples(schema).Replies())
    {
        File.WriteAllBytes(Path.Combine(folder, $"sample-{number++}"), sample);
    }

    return 0;
}

var c = new CCodec(schema.WithoutAddedFields()); // The C client encodes a request before it knows the HSM's version.
var numbers = new Pkcs11Numbers(Path.Combine(root, "native/include"));
var files = new (string Path, string Text)[]
{
    ("src/shared/Strongroom.Wire/Protocol.g.cs", new CSharpCodec(schema).Generate()),
    ("native/pkcs11/base/protocol.g.h", c.Header()),
    ("native/pkcs11/base/protocol.g.c", c.Source()),
    ("src/shared/Strongroom.Pkcs11/Pkcs11Numbers.g.cs", numbers.Constants()),
    ("src/shared/Strongroom.Audit/Exports/Pkcs11Names.g.cs", numbers.Names()),
    ("docs/reference/protocol.md", Document.Generate(schema)),
};
var stale = 0;
foreach (var (name, text) in files)
{
    var path = Path.Combine(root, name);
    if (File.Exists(path) && File.ReadAllText(path) == text)
    {
        continue;
    }

    stale++;
    if (args.Length == 2)
    {
        Console.Error.WriteLine($"{name} is not what protocol.json and native/include generate; run: dotnet run --project tools/ProtocolGenerator -- .");
        continue;
    }

    File.WriteAllText(path, text);
    Console.WriteLine($"wrote {name}");
}

return args.Length == 2 && stale > 0 ? 1 : 0;
