using System.Diagnostics;

namespace Strongroom.HsmHost.Attacks;

/// <summary>The attackers' programs, tests/support/attacks/*.c.</summary>
internal static class AttackProgram
{
    /// <summary>Compiles one of them and returns the executable's path.</summary>
    public static string Compile(string folder, string name, params string[] options)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "tests/support/attacks", name)))
        {
            root = root.Parent ?? throw new FileNotFoundException(name);
        }

        var output = Path.Combine(folder, Path.GetFileNameWithoutExtension(name));
        using var compiler = Process.Start(
            "cc",
            ["-std=gnu11", "-Wall", "-Werror", "-O1", "-o", output, Path.Combine(root.FullName, "tests/support/attacks", name), .. options]
        );
        compiler.WaitForExit();
        Assert.Equal(0, compiler.ExitCode);
        return output;
    }
}
