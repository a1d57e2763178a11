using Strongroom.Client;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class KmsIdentityTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_adopts_only_the_enrolled_identity_when_the_command_was_interrupted()
    {
        using var folder = new TemporaryDirectory();
        var files = new KmsFiles(new Layout(folder.Path));
        var first = await InterruptAsync();
        File.Move(Path.Combine(files.Folder, "identity.next"), Path.Combine(files.Folder, "identity.sealed"));
        var (abandoned, enrolled) = (await InterruptAsync(), await InterruptAsync());

        Assert.Null(await files.AdoptAsync(abandoned, Cancel));
        Assert.Equal(first, HsmClient.PublicKeyOf(files.InstanceKey()));
        Assert.Equal(enrolled, HsmClient.PublicKeyOf(await files.AdoptAsync(enrolled, Cancel)));
        Assert.Equal(enrolled, HsmClient.PublicKeyOf(files.InstanceKey()));
        Assert.Equal(first, HsmClient.PublicKeyOf(files.FirstInstanceKey()!.Value));

        async Task<byte[]> InterruptAsync() =>
            Convert.FromHexString(
                (await Assert.ThrowsAsync<IOException>(() => files.RotateAsync(key => throw new IOException(Convert.ToHexString(key)), Cancel))).Message
            );
    }
}
