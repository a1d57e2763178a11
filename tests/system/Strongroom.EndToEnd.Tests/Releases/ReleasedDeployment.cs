using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Releases;

/// <summary>A deployment that an earlier release made, unpacked into a new folder and started by the current programs.</summary>
public sealed class ReleasedDeployment : QuickstartDeployment
{
    public ReleasedDeployment()
        : this(1) { }

    private ReleasedDeployment(int format)
        : base(dir => Unpack(dir, format)) { }

    /// <summary>A deployment with records of another format.</summary>
    /// <param name="format">the number in the archive's name</param>
    public static ReleasedDeployment Of(int format) => new(format);

    /// <summary>A file that the earlier release made with these keys: a signature, a ciphertext, a listing.</summary>
    public string Made(string name) => Path.Combine(Dir, "made", name);

    private static void Unpack(string dir, int format)
    {
        var pack = Path.Combine(Programs.Repository, "tests", "data", "released", $"format-{format}.tar.gz");
        Programs.Run("tar", ["-C", dir, "--strip-components=1", "-xzf", pack]).MustSucceed();

        // The release wrote absolute paths. The archive has placeholders instead.
        string[] written =
        [
            "env",
            .. Directory.GetFiles(dir, "hsm.json", SearchOption.AllDirectories),
            .. Directory.GetFiles(Path.Combine(dir, "client"), "*.json"),
        ];
        foreach (var file in written.Select(name => Path.Combine(dir, name)))
        {
            File.WriteAllText(
                file,
                File.ReadAllText(file).Replace("@DIR@", dir, StringComparison.Ordinal).Replace("@PROGRAMS@", Programs.Repository, StringComparison.Ordinal)
            );
        }
    }
}
