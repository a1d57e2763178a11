using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.BrokenConnections;

/// <summary>The functions of PKCS#11, in one session. A refusal throws <see cref="HsmRefusedException"/>.</summary>
internal interface IClient : IDisposable
{
    void Open();

    void CloseAll();

    void Reopen();

    ulong State();

    int Describe();

    void Login(UserType type, byte[] pin);

    void Logout();

    void SetPin(byte[] oldPin, byte[] newPin);

    void InitPin(byte[] pin);

    ulong Create(WireAttribute[] template);

    ulong Copy(ulong key, WireAttribute[] template);

    void Destroy(ulong key);

    void Change(ulong key, WireAttribute[] template);

    byte[] Read(ulong key, ulong type);

    ulong Size(ulong key);

    int Count(WireAttribute[] template);

    ulong Generate(WireMechanism mechanism, WireAttribute[] template);

    GenerateKeyPairReply GeneratePair(WireMechanism mechanism, WireAttribute[] ofPublic, WireAttribute[] ofPrivate);

    byte[] Wrap(WireMechanism mechanism, ulong under, ulong key);

    ulong Unwrap(WireMechanism mechanism, ulong under, byte[] wrapped, WireAttribute[] template);

    ulong Derive(WireMechanism mechanism, ulong key, WireAttribute[] template);

    EncapsulateKeyReply Encapsulate(WireMechanism mechanism, ulong key, WireAttribute[] template);

    ulong Decapsulate(WireMechanism mechanism, ulong key, byte[] ciphertext, WireAttribute[] template);

    byte[] Perform(Use use, WireMechanism mechanism, ulong key, byte[] data, byte[]? pin = null);

    void Begin(Use use, WireMechanism mechanism, ulong key);

    byte[] Update(Use use, byte[] data);

    byte[] Finish(Use use);

    void Cancel(Use use);

    void SeedAndDraw();
}
