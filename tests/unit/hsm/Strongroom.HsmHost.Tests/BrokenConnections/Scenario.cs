using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.HsmHost.Client;
using Strongroom.HsmHost.Membership;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.BrokenConnections;

/// <summary>The calls of a program. Each scenario notes the results and effects that must be the same in every run.</summary>
internal sealed class Scenario(IClient client, string user)
{
    private static readonly WireAttribute P256 = new(Cka.EcParams, Convert.FromHexString("06082A8648CE3D030107"));
    private static readonly WireMechanism Cbc = new(Ckm.AesCbcPad, (ulong)Shape.Bytes, new byte[16]);

    private readonly WireAttribute _label = new(Cka.Label, Encoding.ASCII.GetBytes(user));
    private readonly List<string> _notes = [];

    public List<string> Run(Action<Scenario> calls)
    {
        client.Open();
        client.Login(UserType.User, Pin());
        calls(this);
        _notes.Add($"state {client.State()}, {client.Count([_label])} objects");
        client.Reopen();
        _notes.Add($"{client.Count([_label])} token objects");
        return _notes;
    }

    public void LogInAndOut()
    {
        Refused(() => client.Login(UserType.User, Pin("a wrong password")));
        client.Logout();
        _notes.Add($"state {client.State()}");
        Refused(client.Logout);
        Refused(() => client.Login(UserType.User, Pin("a wrong password")));
        client.Login(UserType.User, Pin());
        client.SeedAndDraw();
        client.CloseAll();
        client.Open();
        _notes.Add($"{client.Describe()} mechanisms");
    }

    public void ChangePins()
    {
        client.SetPin(Pin(), Pin("the second password"));
        _notes.Add($"state {client.State()}");
        Refused(() => client.SetPin(Pin(), Pin("never a password")));
        client.Logout();
        client.Login(UserType.So, [.. "admin:"u8, .. TestCluster.AdminPassword]);
        client.InitPin(Pin("the third password"));
        client.Logout();
        client.Login(UserType.User, Pin("the third password"));
    }

    public void ManageKeys(bool isToken)
    {
        var key = ImportAes(isToken);
        var copy = client.Copy(key, [_label]);
        client.Change(copy, [Flag(Cka.Modifiable, false)]);
        Refused(() => client.Change(copy, [_label]));
        Assert.NotEqual(0UL, client.Size(copy));
        client.Destroy(copy);
        Refused(() => client.Destroy(copy));
        var generated = client.Generate(new(Ckm.AesKeyGen, 0), [.. Secret(isToken), Number(Cka.ValueLen, 32)]);
        var wrap = new WireMechanism(Ckm.AesKeyWrap, (ulong)Shape.OptionalBytes);
        AssertSame(generated, client.Unwrap(wrap, key, client.Wrap(wrap, key, generated), Secret(isToken)), Cka.CheckValue);

        var pair = GenerateEc(isToken, isToken, Flag(Cka.Derive, true));
        var ecdh = new WireMechanism(Ckm.Ecdh1Derive, (ulong)Shape.Ecdh, client.Read(pair.PublicHandle, Cka.EcPoint), Hash: 1);
        Assert.NotEmpty(client.Read(client.Derive(ecdh, pair.PrivateHandle, [.. Secret(isToken), Number(Cka.ValueLen, 32)]), Cka.CheckValue));
    }

    public void GenerateMixedPair(bool isPrivateToken)
    {
        var pair = GenerateEc(!isPrivateToken, isPrivateToken, Flag(Cka.Sign, true));
        AssertSame(pair.PublicHandle, pair.PrivateHandle, Cka.PublicKeyInfo);
        Note(client.Read(pair.PublicHandle, Cka.Local));
    }

    public void Encapsulate(bool isToken)
    {
        var pair = client.GeneratePair(
            new(Ckm.MlKemKeyPairGen, 0),
            [Number(Cka.ParameterSet, 1), Flag(Cka.Token, true), Flag(Cka.Encapsulate, true)],
            [Flag(Cka.Token, true), Flag(Cka.Decapsulate, true)]
        );
        var sent = client.Encapsulate(new(Ckm.MlKem, 0), pair.PublicHandle, Secret(isToken));
        AssertSame(sent.Handle, client.Decapsulate(new(Ckm.MlKem, 0), pair.PrivateHandle, sent.Ciphertext.ToArray(), Secret(isToken)), Cka.CheckValue);
    }

    public void SignWithConsent()
    {
        var key = GenerateEc(true, true, Flag(Cka.Sign, true), Flag(Cka.AlwaysAuthenticate, true)).PrivateHandle;
        Assert.Equal(64, client.Perform(Use.Sign, new(Ckm.Ecdsa, 0), key, new byte[32], Pin()).Length);
        Refused(() => client.Perform(Use.Sign, new(Ckm.Ecdsa, 0), key, new byte[32]));
    }

    public void EncryptInParts()
    {
        var key = ImportAes(isToken: true);
        Note(client.Perform(Use.Encrypt, Cbc, key, new byte[20]));
        client.Begin(Use.Encrypt, Cbc, key);
        Note(client.Update(Use.Encrypt, new byte[20]));
        client.Cancel(Use.Encrypt);
        client.Begin(Use.Encrypt, Cbc, key);
        Note(client.Update(Use.Encrypt, new byte[20]));
        Note(client.Update(Use.Encrypt, new byte[100_000]));
        Note(client.Finish(Use.Encrypt));
        client.Begin(Use.Decrypt, Cbc, key);
        Note(client.Update(Use.Decrypt, new byte[20]));
        Refused(() => client.Finish(Use.Decrypt));
    }

    public void EncryptLongData()
    {
        var (key, data) = (ImportAes(isToken: true), new byte[2 << 20]);
        var gcm = new WireMechanism(Ckm.AesGcm, (ulong)Shape.Gcm, new byte[12], Bits: 128);
        Assert.Equal(data, client.Perform(Use.Decrypt, gcm, key, client.Perform(Use.Encrypt, gcm, key, data)));
    }

    public void UseSessionKey() => client.Perform(Use.Encrypt, Cbc, ImportAes(isToken: false), new byte[20]);

    private static WireAttribute Flag(ulong type, bool value) => new(type, BitConverter.GetBytes(value));

    private static WireAttribute Number(ulong type, ulong value) => new(type, BitConverter.GetBytes(value));

    private byte[] Pin(string password = TwoHsms.Password) => Encoding.ASCII.GetBytes($"{user}:{password}");

    private WireAttribute[] Secret(bool isToken) =>
        [Number(Cka.Class, Cko.SecretKey), Number(Cka.KeyType, Ckk.Aes), Flag(Cka.Token, isToken), Flag(Cka.Extractable, true), _label];

    private ulong ImportAes(bool isToken) =>
        client.Create([
            .. Secret(isToken),
            new(Cka.Value, new byte[32]),
            Flag(Cka.Encrypt, true),
            Flag(Cka.Decrypt, true),
            Flag(Cka.Wrap, true),
            Flag(Cka.Unwrap, true),
        ]);

    private GenerateKeyPairReply GenerateEc(bool isPublicToken, bool isPrivateToken, params WireAttribute[] ofPrivate) =>
        client.GeneratePair(new(Ckm.EcKeyPairGen, 0), [P256, Flag(Cka.Token, isPublicToken), _label], [Flag(Cka.Token, isPrivateToken), _label, .. ofPrivate]);

    private void AssertSame(ulong one, ulong other, ulong type) => Assert.Equal(client.Read(one, type), client.Read(other, type));

    private void Note(byte[] result) => _notes.Add(Convert.ToHexString(SHA256.HashData(result)));

    private void Refused(Action call) => _notes.Add($"CKR 0x{Assert.Throws<HsmRefusedException>(call).Rv:X}");
}
