namespace Strongroom.Deployment.Disk;

/// <summary>Finds Strongroom's own programs. They are in the same folder as the program that runs now.</summary>
public static class InstalledPrograms
{
    internal static readonly string Folder = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);

    /// <summary>The version of the program that runs now: major.minor.patch.</summary>
    public static string Version { get; } = typeof(InstalledPrograms).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    public static string Strongroom => Find("strongroom");

    public static string Hsm => Find("strongroom-hsm");

    public static string CloudHsmCli => Find("cloudhsm-cli");

    // One program with six names. It acts according to the name with which it was called.
    private static readonly string[] CloudHsmNames =
    [
        "cloudhsm-cli",
        "configure-cli",
        "configure-pkcs11",
        "configure-dyn",
        "configure-openssl-provider",
        "configure-jce",
    ];

    /// <summary>The PKCS#11 library that applications load.</summary>
    public static string Pkcs11Module => Find("libstrongroom_pkcs11.so");

    /// <summary>Creates links to the programs in DIR/bin, which DIR/env adds to PATH.</summary>
    public static void Link(Layout layout)
    {
        LinkClients(layout);
        Link(layout, "strongroom-hsm", Hsm);
    }

    /// <summary>Like <see cref="Link(Layout)"/>, but only for the programs of the client's package.</summary>
    internal static void LinkClients(Layout layout)
    {
        Directory.CreateDirectory(layout.Programs);
        Link(layout, "strongroom", Strongroom);
        foreach (var name in CloudHsmNames)
        {
            Link(layout, name, CloudHsmCli);
        }
    }

    internal static string? FindBrokenLinkTarget(Layout layout)
    {
        var program = new FileInfo(Path.Combine(layout.Programs, "strongroom")).LinkTarget;
        return program is null || File.Exists(Path.Combine(layout.Programs, program)) ? null : program;
    }

    private static void Link(Layout layout, string name, string program)
    {
        var link = Path.Combine(layout.Programs, name);
        if (new FileInfo(link).LinkTarget == program)
        {
            return;
        }

        var draft = $"{link}.{Environment.ProcessId}.new";
        File.Delete(draft);
        File.CreateSymbolicLink(draft, program);
        File.Move(draft, link, overwrite: true);
    }

    private static string Find(string name)
    {
        var path = Path.Combine(Folder, name);
        return File.Exists(path) ? path : throw new RefusalException($"{path} is missing.", Problem.ProgramMissing);
    }
}
