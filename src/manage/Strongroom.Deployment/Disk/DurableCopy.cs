namespace Strongroom.Deployment.Disk;

/// <summary>Copies files that may be large.</summary>
internal static class DurableCopy
{
    /// <summary>Writes a copy that only the owner can read. When this returns, the content is durable, but the name of the new file is not.</summary>
    public static async Task WriteAsync(string source, string copy, CancellationToken cancel)
    {
        await using var original = File.OpenRead(source);
        await using var target = PrivateFile.Create(copy);
        await original.CopyToAsync(target, cancel);
        await target.FlushAsync(cancel);
        DiskSync.File(target.SafeFileHandle, copy);
    }
}
