using System.Runtime.InteropServices;
using System.Text;
using Strongroom.Client;
using Strongroom.HsmHost.Membership;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.BrokenConnections;

/// <summary>The built PKCS#11 library. A process can have only one instance at a time.</summary>
internal sealed class LibraryClient : IClient
{
    private const ulong Slot = 0x2000000000000001;

    private static readonly nint Library = NativeLibrary.Load(Path.Combine(Repository.Folder, "native/build/libstrongroom_pkcs11.so"));

    private readonly TestFolder _folder = new();
    private readonly List<GCHandle> _pinned = [];
    private ulong _session;

    public LibraryClient(CuttingRelay relay)
    {
        File.WriteAllText(_folder.File("ca.crt"), relay.Tls.CertificatePem);
        File.WriteAllText(
            _folder.File("pkcs11.json"),
            $$"""
            { "clusters": [{ "cluster_id": "{{TestCluster.Id}}", "ca_file": "{{_folder.File("ca.crt")}}", "cluster_key_sha256": "{{relay.Tls.KeySha256}}",
              "hsms": [{ "address": "127.0.0.1", "port": {{relay.EndPoint.Port}} }] }], "log": { "file": "{{_folder.File("log")}}" }, "retry_seconds": 60 }
            """
        );

        // SR_Initialize is the fourth member of the vendor's list.
        var vendor = new ulong[1];
        Call("GetInterface", Pin("Vendor Strongroom\0"u8.ToArray()), 0, vendor, 0);
        var initialize = Marshal.ReadIntPtr(Marshal.ReadIntPtr((nint)vendor[0], nint.Size), 3 * nint.Size);
        Assert.Equal(0UL, Invoke(initialize, [Pin(Encoding.UTF8.GetBytes(_folder.File("pkcs11.json") + "\0"))]));
    }

    // A C function ignores the arguments that it does not have.
    private delegate ulong AnyFunction(ulong a, ulong b, ulong c, ulong d, ulong e, ulong f, ulong g, ulong h);

    public void Open() => _session = Number("OpenSession", Slot, Ckf.SerialSession | Ckf.RwSession, 0, 0);

    public void CloseAll() => Call("CloseAllSessions", Slot);

    public void Reopen()
    {
        var former = _session;
        Open();
        Call("CloseSession", former);
    }

    public ulong State()
    {
        var info = new ulong[4];
        Call("GetSessionInfo", _session, info);
        return info[1];
    }

    public int Describe()
    {
        Call("GetTokenInfo", Slot, new ulong[64]);
        return (int)Number("GetMechanismList", Slot, 0);
    }

    public void Login(UserType type, byte[] pin) => Call("Login", _session, (ulong)type, pin);

    public void Logout() => Call("Logout", _session);

    public void SetPin(byte[] oldPin, byte[] newPin) => Call("SetPIN", _session, oldPin, newPin);

    public void InitPin(byte[] pin) => Call("InitPIN", _session, pin);

    public ulong Create(WireAttribute[] template) => Number("CreateObject", _session, template);

    public ulong Copy(ulong key, WireAttribute[] template) => Number("CopyObject", _session, key, template);

    public void Destroy(ulong key) => Call("DestroyObject", _session, key);

    public void Change(ulong key, WireAttribute[] template) => Call("SetAttributeValue", _session, key, template);

    public byte[] Read(ulong key, ulong type)
    {
        var value = new byte[4096];
        ulong[] attribute = [type, Pin(value), (ulong)value.Length];
        Call("GetAttributeValue", _session, key, attribute, 1);
        return value[..(int)attribute[2]];
    }

    public ulong Size(ulong key) => Number("GetObjectSize", _session, key);

    public int Count(WireAttribute[] template)
    {
        Call("FindObjectsInit", _session, template);
        var count = Number("FindObjects", _session, new ulong[100], 100);
        Call("FindObjectsFinal", _session);
        return (int)count;
    }

    public ulong Generate(WireMechanism mechanism, WireAttribute[] template) => Number("GenerateKey", _session, mechanism, template);

    public GenerateKeyPairReply GeneratePair(WireMechanism mechanism, WireAttribute[] ofPublic, WireAttribute[] ofPrivate)
    {
        var publicKey = new ulong[1];
        var privateKey = Number("GenerateKeyPair", _session, mechanism, ofPublic, ofPrivate, publicKey);
        return new(publicKey[0], privateKey);
    }

    public byte[] Wrap(WireMechanism mechanism, ulong under, ulong key) => Bytes("WrapKey", _session, mechanism, under, key);

    public ulong Unwrap(WireMechanism mechanism, ulong under, byte[] wrapped, WireAttribute[] template) =>
        Number("UnwrapKey", _session, mechanism, under, wrapped, template);

    public ulong Derive(WireMechanism mechanism, ulong key, WireAttribute[] template) => Number("DeriveKey", _session, mechanism, key, template);

    public EncapsulateKeyReply Encapsulate(WireMechanism mechanism, ulong key, WireAttribute[] template)
    {
        var (ciphertext, length) = (new byte[4096], new ulong[] { 4096 });
        var secret = Number("EncapsulateKey", _session, mechanism, key, template, Pin(ciphertext), length);
        return new(ciphertext.AsMemory(0, (int)length[0]), secret);
    }

    public ulong Decapsulate(WireMechanism mechanism, ulong key, byte[] ciphertext, WireAttribute[] template) =>
        Number("DecapsulateKey", _session, mechanism, key, template, ciphertext);

    public byte[] Perform(Use use, WireMechanism mechanism, ulong key, byte[] data, byte[]? pin = null)
    {
        Begin(use, mechanism, key);
        if (pin is not null)
        {
            Login(UserType.ContextSpecific, pin);
        }

        return Bytes($"{use}", _session, data);
    }

    public void Begin(Use use, WireMechanism mechanism, ulong key) => Call($"{use}Init", _session, mechanism, key);

    public byte[] Update(Use use, byte[] data) => Bytes($"{use}Update", _session, data);

    public byte[] Finish(Use use) => Bytes($"{use}Final", _session);

    public void Cancel(Use use) => Call($"{use}Init", _session, 0, 0);

    public void SeedAndDraw()
    {
        Call("SeedRandom", _session, new byte[16]);
        Call("GenerateRandom", _session, new byte[16]);
    }

    public void Dispose()
    {
        Call("Finalize", 0);
        _pinned.ForEach(handle => handle.Free());
        _folder.Dispose();
    }

    private static ulong Invoke(nint function, ulong[] words)
    {
        Array.Resize(ref words, 8);
        return Marshal.GetDelegateForFunctionPointer<AnyFunction>(function)(words[0], words[1], words[2], words[3], words[4], words[5], words[6], words[7]);
    }

    private void Call(string name, params object[] arguments)
    {
        var rv = Invoke(NativeLibrary.GetExport(Library, "C_" + name), [.. arguments.SelectMany(WordsOf)]);
        if (rv != 0)
        {
            throw new HsmRefusedException(name, rv, "the library has refused the call");
        }
    }

    private ulong Number(string name, params object[] arguments)
    {
        var result = new ulong[1];
        Call(name, [.. arguments, result]);
        return result[0];
    }

    private byte[] Bytes(string name, params object[] arguments)
    {
        var output = new byte[4096 + arguments.OfType<byte[]>().Sum(input => input.Length)];
        ulong[] length = [(ulong)output.Length];
        Call(name, [.. arguments, Pin(output), length]);
        return output[..(int)length[0]];
    }

    private ulong[] WordsOf(object argument) =>
        argument switch
        {
            int number => [(ulong)number],
            ulong number => [number],
            ulong[] words => [Pin(words)],
            byte[] bytes => [Pin(bytes), (ulong)bytes.Length],
            WireAttribute[] template =>
            [
                Pin(template.SelectMany(one => WordsOf(one.Value!.Value.ToArray()).Prepend(one.Type)).ToArray()),
                (ulong)template.Length,
            ],
            WireMechanism mechanism => [Pin(ParameterOf(mechanism).Prepend(mechanism.Number).ToArray())],
            _ => throw new ArgumentException($"Cannot pass {argument} to C.", nameof(argument)),
        };

    private ulong[] ParameterOf(WireMechanism mechanism)
    {
        // The HSM writes a generated IV into the scenario's own array.
        ulong[] bytes = mechanism.Iv is { } iv && MemoryMarshal.TryGetArray(iv, out var own) ? WordsOf(own.Array!) : [0, 0];
        ulong[]? fields = (Shape)mechanism.Shape switch
        {
            Shape.Ecdh => [mechanism.Hash!.Value, 0, 0, bytes[1], bytes[0]],
            Shape.Gcm => [bytes[0], bytes[1], 0, 0, 0, mechanism.Bits!.Value],
            _ => null,
        };
        return fields is null ? bytes : [Pin(fields), (ulong)fields.Length * sizeof(ulong)];
    }

    private ulong Pin(Array array)
    {
        _pinned.Add(GCHandle.Alloc(array, GCHandleType.Pinned));
        return (ulong)_pinned[^1].AddrOfPinnedObject();
    }
}
