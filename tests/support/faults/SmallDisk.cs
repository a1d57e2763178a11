using System.Diagnostics;

namespace Strongroom.Faults;

/// <summary>A file system of a few MiB in memory, mounted over a folder with the folder's files on it.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly string _folder;

    public SmallDisk(string folder, int mebibytes)
    {
        SystemTests.Require(Needs.Root);
        _folder = folder;
        var aside = folder + ".aside";
        Directory.Move(folder, aside);
        Directory.CreateDirectory(folder);
        Run("mount", "-t", "tmpfs", "-o", $"size={mebibytes}m,mode=700", "tmpfs", folder);
        Run("cp", "-a", aside + "/.", folder);
        Directory.Delete(aside, recursive: true);
    }

    private string Filler => Path.Combine(_folder, "filler");

    /// <summary>Fills the disk to the last byte.</summary>
    public void Fill() => Fill(leaving: 0);

    /// <param name="leaving">Number of bytes to free again.</param>
    public void Fill(int leaving)
    {
        using var file = File.OpenHandle(Filler, FileMode.Create, FileAccess.Write);
        var block = new byte[4096];
        try
        {
            for (var at = 0L; ; at += block.Length)
            {
                RandomAccess.Write(file, block, at);
            }
        }
        catch (IOException)
        {
            RandomAccess.SetLength(file, RandomAccess.GetLength(file) - leaving);
        }
    }

    public void MakeRoom() => File.Delete(Filler);

    /// <summary>Removes the disk and keeps its files in the folder.</summary>
    public void Dispose()
    {
        MakeRoom();
        var aside = _folder + ".aside";
        Run("cp", "-a", _folder, aside);
        Run("umount", "--lazy", _folder);
        Directory.Delete(_folder);
        Directory.Move(aside, _folder);
    }

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }
}
