using System.Buffers;
using Strongroom.Crypto;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyPartners;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using static Strongroom.Hsm.Tests.KmsKeys.KmsHsm;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>
/// Exchanges multi-Region KMS keys between two clusters. Only clusters that admins have enrolled can send and receive keys, and nobody else
/// can decrypt a key that is being sent.
/// </summary>
public sealed class KeyPartnerTests : IAsyncLifetime
{
    private static readonly byte[] Details = TestHsm.Bytes("details");
    private TestHsm _here = null!,
        _there = null!;
    private TestInstance _sender = null!,
        _receiver = null!;

    public async ValueTask InitializeAsync()
    {
        (_here, _there) = (await FoundAsync(), await FoundAsync());
        (_sender, _receiver) = (await EnrolAsync(_here, "kms-here"), await EnrolAsync(_there, "kms-there"));
    }

    public async ValueTask DisposeAsync()
    {
        await _here.DisposeAsync();
        await _there.DisposeAsync();
    }

    [Fact]
    public async Task Sent_key_decrypts_what_it_encrypted_before()
    {
        await TrustEachOtherAsync();
        (KmsCall key, ReadOnlyMemory<byte> first) = Make(_here, _sender, isMultiRegion: true);
        ReadOnlyMemory<byte> ciphertext = _here.Module.KeyTokens.Seal(_sender.Caller, key, first, default, TestHsm.Bytes("data"), 0, null).Value;
        ReadOnlyMemory<byte> second = _here.Module.KeyTokens.Make(_sender.Caller, key, "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT").Value.Token;

        ReceivedKey received = Receive(Send(key, [first, second], await AddressAsync(_there)).Value).Value;
        Assert.Equal((key.Key, "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT", 2), (received.Id, received.Spec, received.Usage, received.Tokens.Count));
        Assert.Equal(Details, received.Details.ToArray());
        var data = new ArrayBufferWriter<byte>();
        Assert.Equal(Outcome.Ok, _there.Module.KeyTokens.Open(_receiver.Caller, key, received.Tokens[0].Token, default, ciphertext, data));
        Assert.Equal(TestHsm.Bytes("data"), data.WrittenSpan.ToArray());
        Assert.Equal(Refusals.KmsCiphertext, _there.Module.KeyTokens.Open(_receiver.Caller, key, received.Tokens[1].Token, default, ciphertext, data).Cause);

        // A token can be decrypted only in its own cluster.
        Assert.Equal(Refusals.KeyTokenWrong, _there.Module.KeyTokens.Open(_receiver.Caller, key, first, default, ciphertext, data).Cause);
    }

    [Fact]
    public async Task Only_partners_can_send_and_receive_keys()
    {
        (KmsCall key, ReadOnlyMemory<byte> token) = Make(_here, _sender, isMultiRegion: true);
        ReadOnlyMemory<byte> address = await AddressAsync(_there);
        Assert.Equal(Refusals.KeyPartnerUnknown, Send(key, [token], address).Cause);
        await TrustAsync(_here, address, "there");
        ReadOnlyMemory<byte> parcel = Send(key, [token], address).Value;
        Assert.Equal(Refusals.KeyPartnerUnknown, Receive(parcel).Cause);
        await TrustAsync(_there, await AddressAsync(_here), "here");
        Assert.True(Receive(parcel).IsOk);

        // The HSM that sent the key can't decrypt the parcel, and only KMS servers may call these functions.
        Assert.Equal(Refusals.KeyParcelForOthers, _here.Module.KeyPartners.Receive(_sender.Caller, Guid.NewGuid(), parcel).Cause);
        Assert.Equal(Refusals.NotAKmsServer, _there.Module.KeyPartners.Receive((await _there.AdminAsync()).Caller, Guid.NewGuid(), parcel).Cause);
        Assert.Equal(Refusals.NotAKmsServer, _here.Module.KeyPartners.Send((await _here.AdminAsync()).Caller, key, [token], Details, address).Cause);
        Assert.False((await _here.Module.KeyPartners.EnrolAsync(_sender.Caller, "mine", address, TestHsm.Cancel)).IsOk);

        TestInstance admin = await _here.AdminAsync();
        Assert.Equal(["there"], _here.Module.KeyPartners.List(admin.Caller).Value.Partners.Select(partner => partner.Name));
        Assert.Equal(Outcome.Ok, await _here.Module.KeyPartners.WithdrawAsync(admin.Caller, "there", TestHsm.Cancel));
        Assert.Equal(Refusals.KeyPartnerUnknown, Send(key, [token], address).Cause);
        Assert.Equal(Refusals.KeyPartnerMissing, (await _here.Module.KeyPartners.WithdrawAsync(admin.Caller, "there", TestHsm.Cancel)).Cause);
    }

    [Fact]
    public async Task Partner_has_one_name_and_must_be_another_cluster()
    {
        ReadOnlyMemory<byte> address = await AddressAsync(_there);
        await TrustAsync(_here, address, "there");
        await TrustAsync(_here, await AddressAsync(_there), "there"); // again, with a newer address
        Task<Outcome> Enrol(string name, ReadOnlyMemory<byte> of) =>
            _here
                .AdminAsync()
                .ContinueWith(admin => _here.Module.KeyPartners.EnrolAsync(admin.Result.Caller, name, of, TestHsm.Cancel).AsTask(), TaskScheduler.Default)
                .Unwrap();
        Assert.Equal(Refusals.KeyPartnerThere, (await Enrol("another-name", address)).Cause);
        Assert.Equal(Refusals.KeyPartnerSelf, (await Enrol("me", await AddressAsync(_here))).Cause);
        Assert.Equal(Refusals.KeyPartnerName, (await Enrol("no name", address)).Cause);
        Assert.Equal(Refusals.KeyAddressWrong, (await Enrol("other", new byte[100])).Cause);
    }

    [Fact]
    public async Task Single_region_keys_old_addresses_and_changed_parcels_are_refused()
    {
        await TrustEachOtherAsync();
        ReadOnlyMemory<byte> address = await AddressAsync(_there);
        (KmsCall single, ReadOnlyMemory<byte> singleToken) = Make(_here, _sender);
        Assert.Equal(
            Refusals.KeyPartnerSelf,
            Send(single with { Key = Make(_here, _sender, isMultiRegion: true).Call.Key }, [singleToken], await AddressAsync(_here)).Cause
        );
        Assert.Equal(Refusals.KmsKeyStays, Send(single, [singleToken], address).Cause);
        (KmsCall key, ReadOnlyMemory<byte> token) = Make(_here, _sender, isMultiRegion: true);
        Assert.Equal(Refusals.KeyTokenWrong, Send(key, [singleToken], address).Cause);
        byte[] parcel = Send(key, [token], address).Value.ToArray();

        // Each changed byte breaks the signature, or what it covers.
        for (int at = 0; at < parcel.Length; at += 7)
        {
            parcel[at] ^= 1;
            Assert.False(Receive(parcel).IsOk);
            parcel[at] ^= 1;
        }

        for (int at = 0; at < address.Length; at += 7)
        {
            byte[] changed = address.ToArray();
            changed[at] ^= 1;
            Assert.Equal(Refusals.KeyAddressWrong, Send(key, [token], changed).Cause);
        }

        Assert.Equal(Refusals.KeyParcelWrong, Receive(address).Cause);
        Assert.Equal(Refusals.KeyParcelWrong, Receive(parcel.AsMemory(0, 50)).Cause);
        Assert.True(Receive(parcel).IsOk);
        _there.Clock.Jump(TimeSpan.FromDays(8));
        _here.Clock.Jump(TimeSpan.FromDays(8));
        Assert.Equal(Refusals.KeyAddressOld, Receive(parcel).Cause);
        Assert.Equal(Refusals.KeyAddressOld, Send(key, [token], address).Cause);
    }

    [Fact]
    public async Task Deleted_key_is_not_restored_by_its_parcel()
    {
        await TrustEachOtherAsync();
        (KmsCall key, ReadOnlyMemory<byte> token) = Make(_here, _sender, isMultiRegion: true);
        ReadOnlyMemory<byte> parcel = Send(key, [token], await AddressAsync(_there)).Value;
        Assert.True(Receive(parcel).IsOk);
        Assert.True((await _there.Module.KeyTokens.SetDeletionAsync(_receiver.Caller, key, 7, version: 1, TestHsm.Cancel)).IsOk);
        Assert.Equal(Refusals.KmsKeyEnding, Receive(parcel).Cause);
        await PassAsync(_there, TimeSpan.FromDays(8));
        Assert.Equal(Refusals.KmsKeyEnded, Receive(Send(key, [token], await AddressAsync(_there)).Value).Cause);
    }

    [Fact]
    public async Task Received_keys_are_checked_like_new_keys()
    {
        await TrustEachOtherAsync();
        byte[] seed = new byte[32],
            partner = new byte[32];
        Ed25519.DerivePublicKey(seed, partner);
        using EvpKey drawn = EvpKey.GenerateEc(EcCurve.P384);
        var address = new KeyAddress(partner, drawn.ReadPoint(), _here.Clock.Now.AddDays(1), default);
        await TrustAsync(_there, Sign(KeyAddress.Kind, address.Write()), "false");
        Assert.Null(KeyAddress.Read(Sign(KeyAddress.Kind, (address with { Point = new byte[97] }).Write())));

        KeyAddress? to = KeyAddress.Read(await AddressAsync(_there));
        Assert.NotNull(to);
        Assert.True(KmsKeyId.TryParse($"mrk-{Guid.NewGuid():N}", out KmsKeyId? id));
        Assert.True(Receive(Parcel("SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT", KeyType.Aes, 32)).IsOk);
        Assert.Equal(Refusals.KeyParcelWrong, Receive(Parcel("SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT", KeyType.Aes, 16)).Cause);
        Assert.Equal(Refusals.KeyParcelWrong, Receive(Parcel("RSA_2048", "SIGN_VERIFY", KeyType.Aes, 32)).Cause);
        Assert.Equal(Refusals.KmsKeySpec, Receive(Parcel("SYMMETRIC_DEFAULT", "SIGN_VERIFY", KeyType.Aes, 32)).Cause);

        byte[] Parcel(string spec, string usage, KeyType type, int length)
        {
            using var key = new SecretKey(type, SecretBuffer.Random(length));
            using SecretBuffer encoded = new KeyToken(id, KeySpec.Find(spec)!, usage, new byte[32], key).Encode();
            var parcel = new KeyParcel(partner, to, id.ToString(), Details, default);
            return Sign(
                KeyParcel.Kind,
                (parcel with { Envelope = KeyEnvelope.Seal(to.Point.Span, parcel.Purpose, [0, 0, 0, (byte)encoded.Length, .. encoded.Span]) }).Write()
            );
        }

        byte[] Sign(string kind, byte[] content)
        {
            byte[] signature = new byte[64];
            Ed25519.Sign(seed, [.. TestHsm.Bytes($"strongroom {kind} v1\0"), .. content], signature);
            return [.. signature, .. content];
        }
    }

    private static async Task<ReadOnlyMemory<byte>> AddressAsync(TestHsm hsm) =>
        hsm.Module.KeyPartners.MakeAddress((await hsm.AdminAsync()).Caller).Value.Address;

    private static async Task TrustAsync(TestHsm hsm, ReadOnlyMemory<byte> address, string name) =>
        Assert.Equal(Outcome.Ok, await hsm.Module.KeyPartners.EnrolAsync((await hsm.AdminAsync()).Caller, name, address, TestHsm.Cancel));

    private async Task TrustEachOtherAsync()
    {
        await TrustAsync(_here, await AddressAsync(_there), "there");
        await TrustAsync(_there, await AddressAsync(_here), "here");
    }

    private Outcome<ReadOnlyMemory<byte>> Send(KmsCall key, ReadOnlyMemory<byte>[] tokens, ReadOnlyMemory<byte> address) =>
        _here.Module.KeyPartners.Send(_sender.Caller, key, tokens, Details, address);

    private Outcome<ReceivedKey> Receive(ReadOnlyMemory<byte> parcel) => _there.Module.KeyPartners.Receive(_receiver.Caller, Guid.NewGuid(), parcel);
}
