using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Kmip;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

/// <summary>An IAM user with a KMS key and a KMIP client, whose messages reach a real KMS and HSM without a socket.</summary>
internal sealed class KmipUser(KmsWorld world) : IDisposable
{
    private readonly IdentityStore _identities = new(world.Folder);

    public string Name { get; } = Guid.NewGuid().ToString();

    public string Key { get; private set; } = "";

    public int Version { get; set; } = 14;

    public X509Certificate2 Certificate { get; } = NewCertificate();

    public KmipPeer Peer => field ??= new(KmipPeer.FingerprintOf(Certificate.RawData), "127.0.0.1");

    /// <param name="actions">The member Action or NotAction of the user's policy.</param>
    public static async Task<KmipUser> CreateAsync(KmsWorld world, string actions = "\"Action\":\"kmip:*\"", string? scope = null, string? key = null)
    {
        var user = new KmipUser(world) { Key = key ?? await world.KeyAsync() };
        world.AddUser(user.Name, $$"""{"Statement":{"Effect":"Allow",{{actions}},"Resource":"arn:aws:kmip:*:*:object/{{scope ?? user.Name}}/*"} }""");
        var request = NewClient(user.Name, user.Name, user.Key, user.Certificate);
        request["Scope"] = scope;
        _ = (await world.CallAsync("CreateKmipClient", request)).Ok;
        return user;
    }

    public static JsonObject NewClient(string name, string user, string key, X509Certificate2? certificate = null)
    {
        using var own = certificate is null ? NewCertificate() : null;
        return new()
        {
            ["ClientName"] = name,
            ["UserName"] = user,
            ["KeyId"] = key,
            [nameof(Certificate)] = Convert.ToBase64String((certificate ?? own)!.RawData),
        };
    }

    public static X509Certificate2 NewCertificate(int days = 365)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=client", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UtcNow.AddDays(days)
        );
    }

    public static async Task<Ttlv> SendAsync(KmsServer kms, IdentityStore identities, KmipPeer peer, byte[] message) =>
        TtlvCodec.Read(
            await new KmipMessages(kms, new UserCalls(identities, kms, TimeProvider.System), new CallCounters(), TimeProvider.System).AnswerAsync(
                message,
                peer,
                TestContext.Current.CancellationToken
            )
        );

    public Task<Ttlv> SendAsync(byte[] message, KmipPeer? connection = null) => SendAsync(world.Kms, _identities, connection ?? Peer, message);

    public Task<Ttlv> AskAsync(Operation operation, params Ttlv?[] fields) => SendAsync(Message(Version, null, Item(operation, fields)));

    public async Task ExpectAsync(string result, Operation operation, params Ttlv?[] fields) =>
        Assert.Equal((operation, result), (operation, (await AskAsync(operation, fields)).Result()));

    /// <summary>Registers <see cref="Secret"/>, and returns its identifier.</summary>
    public async Task<Ttlv> RegisterAsync(params Ttlv[] attributes) =>
        (await AskAsync(Operation.Register, [.. NewKey(attributes), Ttlv.Of(SymmetricKey, Block(Secret))])).One(UniqueIdentifier);

    public async Task<byte[]> GetAsync(Ttlv id) => (await AskAsync(Operation.Get, id)).BytesOf(KeyMaterial);

    public async Task<ObjectState> StateAsync(Ttlv id) =>
        (await AskAsync(Operation.GetAttributes, id, Ttlv.Of(AttributeName, "State"))).One(AttributeValue).Choice<ObjectState>();

    public async Task<string[]> LocateAsync(params Ttlv[] fields) =>
        [.. (await AskAsync(Operation.Locate, fields)).One(ResponsePayload).Items.Select(id => id.Text)];

    public void Dispose()
    {
        Peer.Dispose();
        Certificate.Dispose();
    }
}
