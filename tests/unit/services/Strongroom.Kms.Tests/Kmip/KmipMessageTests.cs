using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws;
using Strongroom.Kmip;
using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kms.Tests.Kmip.Items;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Tests.Kmip;

#pragma warning disable CA5394 // The fuzzer must be repeatable.
public sealed class KmipMessageTests(KmsWorld world)
{
    // KMIP 1.4, section 9.1.2.
    [Theory]
    [InlineData("420020 02 00000004 0000000800000000", 8)]
    [InlineData("420020 03 00000008 01B69B4BA5749200", 123456789000000000)]
    [InlineData("420020 05 00000004 000000FF00000000", 255)]
    [InlineData("420020 06 00000008 0000000000000001", 1)]
    [InlineData("420020 07 0000000B 48656C6C6F20576F726C640000000000", 0)]
    [InlineData("420020 0A 00000004 000D2F0000000000", 864000)]
    [InlineData("420020 01 00000020 4200040500000004000000FE00000000 4200050200000004000000FF00000000", 0)]
    public void Codec_reads_and_writes_the_examples_of_the_standard(string hex, long number)
    {
        var item = TtlvCodec.Read(Bytes(hex));
        Assert.Equal(number, item.Number);
        Assert.Equal(Bytes(hex), TtlvCodec.Write(item));
    }

    [Fact]
    public void Codec_refuses_wrong_items_and_limits_size_depth_and_count()
    {
        byte[][] table =
        [
            Bytes("420020 08 FFFFFFFF"),
            Bytes("420020 02 00000008 0000000000000000"),
            Bytes("420020 06 00000008 0000000000000002"),
            Bytes("420020 07 00000001 FF00000000000000"),
            Bytes("420020 0C 00000000"),
            Bytes("420020 08 00000000 00"),
            TtlvCodec.Write(Ttlv.Of(Data, new byte[TtlvCodec.MaxSize])),
            TtlvCodec.Write(Ttlv.Of(Data, Enumerable.Repeat(Active, TtlvCodec.MaxItems))),
            TtlvCodec.Write(Enumerable.Range(0, TtlvCodec.MaxDepth).Aggregate(Active, (inner, _) => Ttlv.Of(Data, inner))),
        ];
        Assert.All(table, bytes => Assert.Equal("InvalidMessage", Assert.Throws<AwsException>(() => TtlvCodec.Read(bytes)).Code));
    }

    [Fact]
    public async Task Batch_follows_its_header_and_acts_on_no_object_by_accident()
    {
        using var user = await KmipUser.CreateAsync(world);
        var (create, destroy, goOn) = (Item(Operation.Create, NewKey()), Item(Operation.Destroy), Ttlv.Of(BatchErrorContinuationOption, Continuation.Continue));
        (string Result, int Objects, byte[] Message)[] table =
        [
            ("OK OK", 0, Message(10, null, create, destroy)),
            ("ItemNotFound", 0, Message(10, null, destroy, create)),
            ("FeatureNotSupported", 0, Message(14, Ttlv.Of(BatchErrorContinuationOption, ItemType.Enumeration, 3), create, create)),
            ("OK OK", 0, Message(14, Ttlv.Of(BatchErrorContinuationOption, ItemType.Enumeration, 3), Item(Operation.Locate), Item(Operation.Locate))),
            (
                "FeatureNotSupported",
                0,
                Message(21, null, Item(Operation.Create, [.. NewKey(), Ttlv.Of(ProtectionStorageMasks, Ttlv.Of(ProtectionStorageMask, 2))]))
            ),
            (
                "OK OK",
                0,
                Message(
                    21,
                    null,
                    Item(
                        Operation.Create,
                        [.. NewKey(Ttlv.Of(KeyFormatType, KeyFormat.Raw)), Ttlv.Of(ProtectionStorageMasks, Ttlv.Of(ProtectionStorageMask, 3))]
                    ),
                    destroy
                )
            ),
            ("ResponseTooLarge", 0, Message(14, Ttlv.Of(MaximumResponseSize, 150), create)),
            ("InvalidMessage", 0, Message(30, null, create)),
            ("InvalidMessage", 0, Message(14, null, [.. Enumerable.Repeat(create, 101)])),
            ("OperationNotSupported", 0, Message(14, null, Item((Operation)0x2B))),
            ("OK MissingData ItemNotFound", 1, Message(14, goOn, create, Item(Operation.Create), destroy)),
            ("OK OK ItemNotFound", 2, Message(14, null, create, Item(Operation.Locate), destroy)),
        ];
        foreach (var (result, objects, message) in table)
        {
            Assert.Equal((result, objects), ((await user.SendAsync(message)).Result(), (await user.LocateAsync()).Length));
        }
    }

    [Fact]
    public async Task Unknown_field_is_refused_in_every_structure_of_every_request()
    {
        using var user = await KmipUser.CreateAsync(world);
        var id = await user.RegisterAsync(Active, Custom("x-a", "1"));
        static IEnumerable<Ttlv> WithField(Ttlv item) =>
            item.Type != ItemType.Structure
                ? []
                : item
                    .Items.SelectMany(field => WithField(field).Select(changed => Ttlv.Of(item.Tag, item.Items.Select(one => one == field ? changed : one))))
                    .Append(Ttlv.Of(item.Tag, [.. item.Items, Ttlv.Of((KmipTag)0x540001, 1)]));
        foreach (var message in Operations.AvailableIn(21).SelectMany(operation => WithField(TtlvCodec.Read(Message(21, null, Sample(operation, id))))))
        {
            Assert.Equal("InvalidField", (await user.SendAsync(TtlvCodec.Write(message))).Result());
        }
    }

    [Fact]
    public async Task Fuzzed_requests_get_a_response_and_leave_readable_objects()
    {
        using var user = await KmipUser.CreateAsync(world);
        var random = new Random(5696);
        T Pick<T>(T[] all) => all[random.Next(all.Length)];
        var (tags, operations) = (Enum.GetValues<KmipTag>(), Operations.AvailableIn(21).ToArray());
        Ttlv Any(KmipTag tag) =>
            random.Next(6) switch
            {
                0 => Ttlv.Of(tag, Pick(["", "x-", "Name", "Link", "\n"])),
                1 => Ttlv.Of(tag, new byte[random.Next(34)]),
                2 => Ttlv.Of(tag, random.Next(2) == 0 ? null : Any(Pick(tags))),
                _ => Ttlv.Of(
                    tag,
                    Pick([ItemType.Integer, ItemType.Enumeration, ItemType.DateTime]),
                    Pick([random.Next(12), random.Next(12), -1, int.MaxValue, long.MinValue])
                ),
            };
        Ttlv Change(Ttlv item) =>
            item.Items is []
                ? Any(item.Tag)
                : (Pick(item.Items), random.Next(8)) switch
                {
                    (var field, 0) => Ttlv.Of(item.Tag, item.Items.Except([field])),
                    (var field, 1) => Ttlv.Of(item.Tag, [.. item.Items, field]),
                    (_, 2) => Ttlv.Of(item.Tag, [.. item.Items, Any(Pick(tags))]),
                    (var field, _) => Ttlv.Of(item.Tag, item.Items.Select(one => one == field ? Change(one) : one)),
                };

        for (var round = 0; round < (Environment.GetEnvironmentVariable("STRONGROOM_SOAK") is null ? 30 : 3000); round++)
        {
            var id = await user.RegisterAsync(Active, Custom("x-a", "1"));
            foreach (var operation in operations.Reverse())
            {
                var (sample, version) = (Sample(operation, id), Pick([14, 21]));
                var damaged = Message(version, null, sample);
                damaged[random.Next(damaged.Length)] ^= (byte)(1 << random.Next(8));
                Assert.DoesNotContain("GeneralFailure", (await user.SendAsync(damaged)).Result(), StringComparison.Ordinal);
                Assert.DoesNotContain(
                    "GeneralFailure",
                    (await user.SendAsync(Message(version, null, Ttlv.Of(BatchItem, sample.Items[0], Change(sample.Items[1]))))).Result(),
                    StringComparison.Ordinal
                );
            }

            Assert.Equal(Secret, await user.GetAsync(id));
        }

        Assert.Empty(await user.LocateAsync(Custom("x-none", "1")));
    }

    [Fact]
    public async Task Server_answers_a_client_over_TLS_and_refuses_strangers_in_the_handshake()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var user = await KmipUser.CreateAsync(world);
        var listens = new IPEndPoint(new IPAddress([127, 97, (byte)Random.Shared.Next(256), (byte)Random.Shared.Next(1, 255)]), 5696);
        using var certificate = world.Hsm.Customer.IssueServer(listens.Address);
        await File.WriteAllTextAsync(Path.Combine(world.Folder, "server.crt"), certificate.ExportCertificatePem(), cancel);
        await File.WriteAllTextAsync(Path.Combine(world.Folder, "server.key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem(), cancel);
        var server = new KmipServer(new(world.Folder), () => listens, world.Kms, new(), NullLogger.Instance, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var serving = server.RunAsync(stop.Token);
        await Waiting.UntilAsync(() => server.State.Now?.IsServing == true);

        using var unknown = KmipUser.NewCertificate();
        await Assert.ThrowsAsync<AuthenticationException>(() => TalkAsync(unknown, SslProtocols.Tls12));
        await Assert.ThrowsAsync<AuthenticationException>(() => TalkAsync(null, SslProtocols.Tls12));
        Assert.Equal("OK OK InvalidMessage", await TalkAsync(user.Certificate, SslProtocols.Tls12));
        Assert.Equal("OK OK InvalidMessage", await TalkAsync(user.Certificate, SslProtocols.Tls13));
        await stop.CancelAsync();
        await serving;

        // The last message claims 4 GiB, which ends the connection.
        async Task<string> TalkAsync(X509Certificate2? own, SslProtocols version)
        {
            using var tcp = new TcpClient();
            await tcp.ConnectAsync(listens, cancel);
            await using var tls = new SslStream(tcp.GetStream(), false, (_, sent, _, _) => certificate.Equals(sent), (_, _, _, _, _) => own!);
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { EnabledSslProtocols = version }, cancel);
            byte[] requests =
            [
                .. Message(10, null, Item(Operation.Create, NewKey())),
                .. Message(21, null, Item(Operation.Locate)),
                .. Bytes("420078 01 FFFFFFF8"),
            ];
            foreach (var part in requests.Chunk(7))
            {
                await tls.WriteAsync(part, cancel);
            }

            using var received = new MemoryStream();
            await tls.CopyToAsync(received, cancel);
            return TtlvCodec.Read(Bytes($"420000 01 {received.Length:X8} {Convert.ToHexString(received.ToArray())}")).Result();
        }
    }

    private static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
}
