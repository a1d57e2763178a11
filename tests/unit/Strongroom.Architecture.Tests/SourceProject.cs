using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;

namespace Strongroom.Architecture.Tests;

/// <summary>A project of src/, and its compiled assembly.</summary>
internal sealed class SourceProject(string path)
{
    public static IReadOnlyList<SourceProject> All { get; } =
    [
        .. Directory
            .EnumerateFiles(Path.Combine(Repository.Folder, "src"), "*.csproj", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Select(file => new SourceProject(file)),
    ];

    public XDocument Xml { get; } = XDocument.Load(path);

    /// <summary>The name without "Strongroom.".</summary>
    public string Name { get; } = Path.GetFileNameWithoutExtension(path)["Strongroom.".Length..];

    /// <summary>The folder at the top of src/.</summary>
    public string Layer { get; } = Directory.GetParent(path)!.Parent!.Name;

    public string Assembly => Xml.Descendants("AssemblyName").SingleOrDefault()?.Value ?? $"Strongroom.{Name}";

    public bool IsLibrary => !Xml.Descendants("OutputType").Any();

    public static SourceProject Named(string name) => All.Single(project => project.Name == name);

    /// <summary>Returns the projects that the compiled code uses.</summary>
    public IEnumerable<SourceProject> Uses() => All.IntersectBy(References(), project => project.Assembly);

    /// <summary>Returns each called method of another assembly as Type.Method. Flush(bool) is distinguished from Flush().</summary>
    public List<string> Calls()
    {
        using var reader = new PEReader(File.OpenRead(Path.Combine(AppContext.BaseDirectory, Assembly + ".dll")));
        var metadata = reader.GetMetadataReader();
        List<string> calls = [];
        foreach (var member in metadata.MemberReferences.Select(metadata.GetMemberReference).Where(member => member.Parent.Kind == HandleKind.TypeReference))
        {
            var type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent);
            var name = $"{metadata.GetString(type.Name)}.{metadata.GetString(member.Name)}";

            // A signature: calling convention, number of parameters, types (ECMA-335 II.23.2.2).
            calls.Add(name == "FileStream.Flush" && metadata.GetBlobBytes(member.Signature) is [_, 1, ..] ? name + "(Boolean)" : name);
        }

        return calls;
    }

    /// <summary>Returns the names of the assemblies that the compiled code uses.</summary>
    public List<string> References()
    {
        using var reader = new PEReader(File.OpenRead(Path.Combine(AppContext.BaseDirectory, Assembly + ".dll")));
        var metadata = reader.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(handle => metadata.GetString(metadata.GetAssemblyReference(handle).Name))];
    }
}
