namespace Strongroom.HsmHost.State;

/// <summary>Replaces a file of the state directory atomically. The new content is on disk on return.</summary>
internal static class StateFile
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <exception cref="StateException">One of the steps failed.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        try
        {
            Files.DurableFile.Replace(path, content, OwnerOnly, draft: path + ".new");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{path} could not be written: {e.Message}", e);
        }
    }
}
