using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.BrokenConnections;

internal sealed class DotnetClient(CuttingRelay relay) : IClient
{
    private readonly HsmClient _client = new(
        new HsmClientOptions
        {
            ClusterId = TestCluster.Id,
            Hsms = [relay.EndPoint],
            FollowCluster = false,
            Trust = new([X509Certificate2.CreateFromPem(relay.Tls.CertificatePem)], relay.Tls.KeySha256),
            ReachWithin = TimeSpan.FromMinutes(1),
        }
    );

    private ulong _session;

    public void Open()
    {
        _session = (_client.NextCreationNumber() * 2) + 1;
        Call<OpenSessionRequest, OpenSessionReply>(new(_session));
    }

    public void CloseAll() => Call<CloseAllSessionsRequest, CloseAllSessionsReply>(new());

    public void Reopen()
    {
        var former = _session;
        Open();
        Call<CloseSessionRequest, CloseSessionReply>(new(former));
    }

    public ulong State() => Call<GetSessionInfoRequest, GetSessionInfoReply>(new(_session)).State;

    public int Describe()
    {
        Call<GetTokenInfoRequest, GetTokenInfoReply>(new());
        return Call<GetMechanismsRequest, GetMechanismsReply>(new()).Mechanisms.Length;
    }

    public void Login(UserType type, byte[] pin) => Call<LoginRequest, LoginReply>(new((ulong)type, pin));

    public void Logout() => Call<LogoutRequest, LogoutReply>(new());

    public void SetPin(byte[] oldPin, byte[] newPin)
    {
        Call<SetPinRequest, SetPinReply>(new(_session, oldPin, newPin));
        Call<RenewTicketRequest, RenewTicketReply>(new());
    }

    public void InitPin(byte[] pin) => Call<InitPinRequest, InitPinReply>(new(_session, pin));

    public ulong Create(WireAttribute[] template) => Call<CreateObjectRequest, CreateObjectReply>(new(_session, _client.NextCreationNumber(), template)).Handle;

    public ulong Copy(ulong key, WireAttribute[] template) =>
        Call<CopyObjectRequest, CopyObjectReply>(new(_session, _client.NextCreationNumber(), key, template)).Handle;

    public void Destroy(ulong key) => Call<DestroyObjectRequest, DestroyObjectReply>(new(_session, _client.NextCreationNumber(), key));

    public void Change(ulong key, WireAttribute[] template) => Call<SetAttributesRequest, SetAttributesReply>(new(_session, key, template));

    public byte[] Read(ulong key, ulong type) => Call<GetAttributesRequest, GetAttributesReply>(new(_session, key, [type])).Results[0].Value!.Value.ToArray();

    public ulong Size(ulong key) => Call<GetObjectSizeRequest, GetObjectSizeReply>(new(_session, key)).Size;

    public int Count(WireAttribute[] template) => Call<FindObjectsRequest, FindObjectsReply>(new(_session, template, 0, 100, [])).Handles.Length;

    public ulong Generate(WireMechanism mechanism, WireAttribute[] template) =>
        Call<GenerateKeyRequest, GenerateKeyReply>(new(_session, _client.NextCreationNumber(), mechanism, template)).Handle;

    public GenerateKeyPairReply GeneratePair(WireMechanism mechanism, WireAttribute[] ofPublic, WireAttribute[] ofPrivate) =>
        Call<GenerateKeyPairRequest, GenerateKeyPairReply>(new(_session, _client.NextCreationNumber(), mechanism, ofPublic, ofPrivate));

    public byte[] Wrap(WireMechanism mechanism, ulong under, ulong key) =>
        Call<WrapKeyRequest, WrapKeyReply>(new(_session, mechanism, under, key)).Wrapped.ToArray();

    public ulong Unwrap(WireMechanism mechanism, ulong under, byte[] wrapped, WireAttribute[] template) =>
        Call<UnwrapKeyRequest, UnwrapKeyReply>(new(_session, _client.NextCreationNumber(), mechanism, under, wrapped, template)).Handle;

    public ulong Derive(WireMechanism mechanism, ulong key, WireAttribute[] template) =>
        Call<DeriveKeyRequest, DeriveKeyReply>(new(_session, _client.NextCreationNumber(), mechanism, key, template)).Handle;

    public EncapsulateKeyReply Encapsulate(WireMechanism mechanism, ulong key, WireAttribute[] template) =>
        Call<EncapsulateKeyRequest, EncapsulateKeyReply>(new(_session, _client.NextCreationNumber(), mechanism, key, template));

    public ulong Decapsulate(WireMechanism mechanism, ulong key, byte[] ciphertext, WireAttribute[] template) =>
        Call<DecapsulateKeyRequest, DecapsulateKeyReply>(new(_session, _client.NextCreationNumber(), mechanism, key, ciphertext, template)).Handle;

    public byte[] Perform(Use use, WireMechanism mechanism, ulong key, byte[] data, byte[]? pin = null)
    {
        Call<PrepareRequest, PrepareReply>(new(_session, (ulong)use, mechanism, key));
        if (pin is not null)
        {
            Call<LoginForUseRequest, LoginForUseReply>(new(_session, (ulong)use, key, pin));
        }

        return Call<PerformRequest, PerformReply>(new(_session, (ulong)use, mechanism, key, data)).Data.ToArray();
    }

    public void Begin(Use use, WireMechanism mechanism, ulong key) => Call<BeginRequest, BeginReply>(new(_session, (ulong)use, mechanism, key));

    public byte[] Update(Use use, byte[] data) => Call<UpdateRequest, UpdateReply>(new(_session, (ulong)use, data)).Data.ToArray();

    public byte[] Finish(Use use) => Call<FinishRequest, FinishReply>(new(_session, (ulong)use)).Data.ToArray();

    public void Cancel(Use use) => Call<CancelRequest, CancelReply>(new(_session, (ulong)use));

    public void SeedAndDraw()
    {
        Call<SeedRandomRequest, SeedRandomReply>(new(new byte[16]));
        Call<GenerateRandomRequest, GenerateRandomReply>(new(16));
    }

    public void Dispose() => _client.DisposeAsync().AsTask().GetAwaiter().GetResult();

    private TReply Call<TRequest, TReply>(TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => _client.CallAsync<TRequest, TReply>(request).GetAwaiter().GetResult();
}
