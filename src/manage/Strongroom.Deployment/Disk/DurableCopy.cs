namespace Strongroom.Deployment.Disk;

/// <summary>Copies files that may be large.</summary>
internal static class DurableCopy
{
    /// <summary>Writes a copy that only the owner can read. When this returns, the content is durable, but the name of the new file is not.</summary>
    public static async Task WriteAsync(string source, string copy, CancellationToken cancel)
    {
        await using var from = File.OpenRead(source);
        await using var to = new FileStream(
            copy,
            new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.Write,
                UnixCreateMode = PrivateFile.OwnerOnly,
            }
        );
        await from.CopyToAsync(to, cancel);
        await to.FlushAsync(cancel);
        DiskSync.File(to.SafeFileHandle, copy);
    }
}
