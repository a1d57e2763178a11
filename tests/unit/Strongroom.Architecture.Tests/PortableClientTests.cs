using System.Reflection;
using System.Runtime.Versioning;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Strongroom.Architecture.Tests;

/// <summary>The client library runs on every system. The platform analyzer checks calls of .NET, but not calls of native libraries.</summary>
public sealed class PortableClientTests
{
    /// <summary>.NET can't open a folder. So UnixSocketAddress calls open(2), but only on Linux, and only for a path that .NET would refuse.</summary>
    [Fact]
    public void Client_reaches_no_native_call_except_for_long_socket_paths() => Assert.Equal(["UnixSocketAddress"], NativeTypesReachedBy("Client"));

    [Fact]
    public void Search_finds_native_calls_in_other_assemblies() =>
        Assert.Superset(new HashSet<string> { "WindowsSync", "Unistring" }, NativeTypesReachedBy("CloudHsmCli"));

    [Fact]
    public void Client_package_depends_only_on_assemblies_that_it_uses()
    {
        var client = SourceProject.Named("Client");
        var dependencies = client
            .Xml.Descendants()
            .Where(item => item.Name.LocalName.EndsWith("Reference", StringComparison.Ordinal) && item.Attribute("PrivateAssets") is null)
            .Select(item => item.Attribute("Include")!.Value)
            .Select(name => SourceProject.All.SingleOrDefault(project => Path.GetFileName(name) == $"Strongroom.{project.Name}.csproj")?.Assembly ?? name);
        string[] expected = ["BouncyCastle.Cryptography", "Strongroom.Files", "Strongroom.Wire"];

        Assert.Equal(expected, dependencies.Order(StringComparer.Ordinal));
        Assert.Empty(expected.Except(client.References()));
    }

    [Theory]
    [InlineData("Client")]
    [InlineData("Platform")]
    [InlineData("Wire")]
    [InlineData("AuditAnalysis")]
    [InlineData("AuditClient")]
    [InlineData("CloudHsmCli")]
    public void Platform_analyzer_checks_the_project_for_all_systems(string name)
    {
        var project = SourceProject.Named(name);
        var files = Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src", project.Layer, $"Strongroom.{name}"), "*", SearchOption.AllDirectories);

        Assert.Empty(Assembly.Load(project.Assembly).GetCustomAttributes<OSPlatformAttribute>());
        Assert.DoesNotContain(files, file => File.ReadAllText(file).Contains("CA1416", StringComparison.Ordinal));
    }

    // A type counts as a whole, with its static constructor and its nested types, which contain lambdas and async methods.
    private static HashSet<string> NativeTypesReachedBy(string project)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        var waiting = new Queue<TypeDefinition>(resolver.Resolve(AssemblyNameReference.Parse(SourceProject.Named(project).Assembly)).MainModule.Types);
        var reached = waiting.ToHashSet();
        HashSet<string> native = [];
        while (waiting.TryDequeue(out var type))
        {
            var code = type.Methods.Where(method => method.HasBody).SelectMany(method => method.Body.Instructions).ToArray();
            if (type.Methods.Any(method => method.IsPInvokeImpl) || code.Any(IsNative))
            {
                native.Add(type.Name);
            }

            var used = code.Select(step => (step.Operand as MemberReference)?.DeclaringType)
                .Where(other => other?.Scope.Name.StartsWith("Strongroom.", StringComparison.Ordinal) == true)
                .Select(other => other!.Resolve());
            used.Concat(type.NestedTypes).Where(reached.Add).ToList().ForEach(waiting.Enqueue);
        }

        return native;
    }

    private static bool IsNative(Instruction step) => step.OpCode == OpCodes.Calli || step.Operand is MethodReference { DeclaringType.Name: "NativeLibrary" };
}
