namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>A file with an HSM's proof that it has destroyed its keys.</summary>
internal sealed class ErasureReceiptFile(string path)
{
    public bool Exists => File.Exists(path);

    public static string PathOf(Layout layout, HsmRecord hsm) => Path.Combine(layout.Hsm(hsm.Id), "erased.receipt");

    public Task<byte[]> ReadAsync(CancellationToken cancel) => Task.Run(() => SavedText.ReadBytes(path), cancel);

    public Task WriteAsync(ReadOnlyMemory<byte> receipt, CancellationToken cancel) => File.WriteAllBytesAsync(path, receipt, cancel);
}
