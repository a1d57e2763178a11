using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;
using Strongroom.Client.Keys;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

public sealed partial class KeyTypesTests
{
    [Fact]
    public async Task DeleteAsync_leaves_no_object_with_the_label()
    {
        using var key = await _keys.CreateECDsaAsync("leftover", ECCurve.NamedCurves.nistP256, Cancel);
        var request = new CertificateRequest("CN=leftover", key, HashAlgorithmName.SHA256);
        using var certificate = request.Create(
            request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(key),
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UtcNow,
            [1]
        );
        await _keys.SetCertificateAsync(key, certificate, Cancel);
        await using var client = new HsmClient(hsm.Options);
        await client.LoginAsync(UserType.User, User, Encoding.UTF8.GetBytes(Password), Cancel);
        await using var session = await client.OpenSessionAsync(readWrite: true, Cancel);
        Assert.Equal(3, (await session.FindAsync([KeyTemplate.Label("leftover")], Cancel)).Count);

        await _keys.DeleteAsync("leftover", Cancel);

        Assert.Empty(await session.FindAsync([KeyTemplate.Label("leftover")], Cancel));
    }

    [Fact]
    public async Task Key_store_keeps_no_AsyncLocal_value_of_its_first_caller()
    {
        var (keys, ofRequest) = await Task.Run(ServeRequestAsync, Cancel);
        await using (keys)
        {
            await Waiting.UntilAsync(() =>
            {
                GC.Collect();
                return !ofRequest.IsAlive;
            });
        }

        async Task<(HsmKeyStore, WeakReference)> ServeRequestAsync()
        {
            var request = new AsyncLocal<object> { Value = new() };
            var store = new HsmKeyStore(hsm.Options, User, _ => new(Password));
            await (await store.GetOrCreateAesGcmAsync("of a request", Cancel)).EncryptAsync(Message, default, Cancel);
            return (store, new(request.Value));
        }
    }
}
