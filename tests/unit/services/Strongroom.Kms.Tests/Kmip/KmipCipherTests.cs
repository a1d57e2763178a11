using System.Security.Cryptography;
using Strongroom.Kmip;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

public sealed class KmipCipherTests(KmsWorld world)
{
    private static readonly Ttlv Plain = Ttlv.Of(Data, new byte[40]);

    [Theory]
    [InlineData(12, BlockMode.Gcm)]
    [InlineData(14, BlockMode.Gcm)]
    [InlineData(12, BlockMode.Cbc)]
    [InlineData(21, BlockMode.Ecb)]
    public async Task Encrypt_agrees_with_dotnet_and_Decrypt_undoes_it(int version, BlockMode mode)
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync(Active, Mode(mode, Ttlv.Of(PaddingMethod, mode == BlockMode.Gcm ? Padding.None : Padding.Pkcs5)));
        user.Version = version;
        var response = (await user.AskAsync(Operation.Encrypt, id, Plain)).One(ResponsePayload);
        using var aes = Aes.Create();
        aes.Key = Secret;
        var expected = mode switch
        {
            BlockMode.Gcm => Gcm(response.BytesOf(IvCounterNonce), 40, []),
            BlockMode.Cbc => aes.EncryptCbc(Plain.Bytes.Span, response.BytesOf(IvCounterNonce)),
            _ => aes.EncryptEcb(Plain.Bytes.Span, PaddingMode.PKCS7),
        };
        Assert.Equal(expected, response.BytesOf(Data).Concat(version == 14 ? response.BytesOf(AuthenticatedEncryptionTag) : []));
        Assert.Equal(Plain.BytesOf(Data), (await user.AskAsync(Operation.Decrypt, response.Items)).BytesOf(Data));
        await user.ExpectAsync(
            "CryptographicFailure",
            Operation.Decrypt,
            [.. response.Items.Select(field => field.Tag == Data ? Ttlv.Of(Data, field.Bytes[1..]) : field)]
        );
    }

    [Fact]
    public async Task Parts_give_the_same_result_as_the_whole_and_stay_with_their_key()
    {
        using var user = await KmipUser.CreateAsync(world);
        var (id, other) = (await user.RegisterAsync(Active), await user.RegisterAsync(Active));
        Task<Ttlv> BeginAsync() =>
            user.AskAsync(
                Operation.Encrypt,
                id,
                Mode(BlockMode.Gcm),
                Plain,
                Ttlv.Of(InitIndicator, true),
                Ttlv.Of(AuthenticatedEncryptionAdditionalData, Secret)
            );
        await user.ExpectAsync("InvalidField", Operation.Encrypt, other, Plain, (await BeginAsync()).One(CorrelationValue));
        var first = await BeginAsync();
        var last = await user.AskAsync(Operation.Encrypt, id, Plain, first.One(CorrelationValue), Ttlv.Of(FinalIndicator, true));
        Assert.Equal(
            Gcm(first.BytesOf(IvCounterNonce), 80, Secret),
            first.BytesOf(Data).Concat(last.BytesOf(Data)).Concat(last.BytesOf(AuthenticatedEncryptionTag))
        );
        await user.ExpectAsync("InvalidField", Operation.Encrypt, id, Plain, first.One(CorrelationValue));
    }

    [Fact]
    public async Task Usage_limits_and_dates_apply_also_to_parallel_requests()
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync(
            Active,
            Ttlv.Of(UsageLimits, Ttlv.Of(UsageLimitsTotal, ItemType.LongInteger, 50), Ttlv.Of(UsageLimitsUnit, ItemType.Enumeration, 1))
        );
        var responses = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => user.SendAsync(Message(14, null, Sample(Operation.Encrypt, id)), user.Peer with { }))
        );
        Assert.Equal(3, responses.Count(response => response.Result() == "OK"));
        await user.ExpectAsync("OK", Operation.Check, id, Ttlv.Of(UsageLimitsCount, ItemType.LongInteger, 2));
        await user.ExpectAsync("PermissionDenied", Operation.Check, id, Ttlv.Of(UsageLimitsCount, ItemType.LongInteger, 3));

        var dated = await user.RegisterAsync(Active, Active.WithTag(ProtectStopDate), Ttlv.Of(ProcessStartDate, DateTimeOffset.MaxValue));
        await user.ExpectAsync("PermissionDenied", Operation.Encrypt, dated, Mode(BlockMode.Ctr), Plain);
        await user.ExpectAsync("PermissionDenied", Operation.Decrypt, dated, Mode(BlockMode.Ctr), Plain);
    }

    private static byte[] Gcm(byte[] iv, int zeros, byte[] associated)
    {
        using var gcm = new AesGcm(Secret, 16);
        var result = new byte[zeros + 16];
        gcm.Encrypt(iv, new byte[zeros], result.AsSpan(0, zeros), result.AsSpan(zeros), associated);
        return result;
    }
}
