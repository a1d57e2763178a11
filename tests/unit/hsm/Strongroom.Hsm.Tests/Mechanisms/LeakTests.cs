using System.Buffers;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>A call that is refused or throws returns all locked memory. These tests measure the whole process, so no other test runs meanwhile.</summary>
[Collection(nameof(FullArenaTests))]
public sealed class LeakTests
{
    private const ClusterMode Mode = ClusterMode.NonFips;

    private static readonly KeyTarget Secret = new(ObjectClass.SecretKey, KeyType.GenericSecret, 32);

    // Each of these throws after it has allocated its result.
    private static readonly Dictionary<string, Func<IDisposable>> Failing = new()
    {
        ["HKDF with too much output"] = () => Hkdf.DeriveKey(new byte[32], [], [], 100_000),
        ["PBKDF2 without iterations"] = () => Pbkdf2.DeriveKey(DigestAlgorithm.Sha256, "password"u8, new byte[16], 0, 32),
        ["the seed of a public key"] = () => ((RawKey)TestKeys.Ed25519.Public).Evp.ReadRawPrivate(),
        ["a number that is longer than its field"] = () => ((RsaKey)TestKeys.Rsa.Public).Evp.ReadNumber("n", 8),
        ["a key whose check value can't be computed"] = () =>
            NewObject
                .Imported(
                    CheckedTemplate.From(Template.DecodeNew(Templates.ImportedAes(new byte[32])).Value, Origin.Create, null).Value,
                    TestKeys.Secret(KeyType.Aes, new byte[5])
                )
                .Value,
    };

    public static TheoryData<string> Failures => [.. Failing.Keys];

    [Theory]
    [MemberData(nameof(Failures))]
    public void Failed_computation_returns_its_memory(string name)
    {
        _ = TestKeys.Aes.Length;
        int before = SecretArena.Used;
        Assert.NotNull(Record.Exception(() => Failing[name]().Dispose()));
        Assert.Equal(before, SecretArena.Used);
    }

    // As the free memory grows, one allocation of the call after the other fails.
    [Fact]
    public void Each_mechanism_returns_its_memory_when_an_allocation_fails()
    {
        (string Name, Action Run)[] calls =
        [
            .. from mechanism in MechanismCatalog.All
            from use in Enum.GetValues<Use>()
            where use != Use.Digest && MechanismCatalog.Find(mechanism.Number, use) is not null && FipsProvider.Offers(mechanism, use)
            select ($"{mechanism} {use}", CallOf(mechanism, use)),
        ];
        Array.ForEach(calls, call => call.Run());

        int failed = 0;
        foreach (int room in (int[])[0, 32, 64, 128, 256, 512, 1024])
        {
            using SecretBuffer reserve = SecretBuffer.Allocate(room);
            List<SecretBuffer> taken = FullArenaTests.Fill();
            try
            {
                if (room > 0)
                {
                    reserve.Dispose();
                }

                int before = SecretArena.Used;
                foreach ((string name, Action run) in calls)
                {
                    Exception? thrown = Record.Exception(run);
                    failed += thrown is SecretArenaFullException ? 1 : 0;
                    Assert.True(SecretArena.Used == before, $"{name} leaks with {room} free bytes: {thrown}");
                }
            }
            finally
            {
                taken.ForEach(buffer => buffer.Dispose());
            }
        }

        Assert.True(failed > 20, $"only {failed} calls ran out of memory");
    }

    private static Action CallOf(Mechanism mechanism, Use use)
    {
        MechanismCall call = TestKeys.Call(mechanism);
        KeyMaterial key = TestKeys.For(mechanism, use)!;
        byte[] wrapped = use == Use.Unwrap ? mechanism.Wrap(call, TestKeys.For(mechanism, Use.Wrap)!, TestKeys.Aes, Mode).Value.Bytes.ToArray() : [];
        return use switch
        {
            Use.Wrap => () => mechanism.Wrap(call, key, TestKeys.P256.Private, Mode),
            Use.Unwrap => () => Release(mechanism.Unwrap(call, key, wrapped, Secret, Mode)),
            Use.Derive => () => Release(mechanism.Derive(call, key, Secret, Mode)),
            Use.Encapsulate => () => Release(mechanism.Encapsulate(call, key, Secret with { Length = 16 }, Mode, out _)),
            Use.Decapsulate => () => Release(mechanism.Decapsulate(call, key, new byte[1088], Secret with { Length = 16 }, Mode)),
            _ => () => mechanism.Perform(use, call, key, Mode, new byte[key is RsaKey && use == Use.Decrypt ? 256 : 32], [], new ArrayBufferWriter<byte>()),
        };
    }

    private static void Release(Outcome<KeyMaterial> made)
    {
        if (made.IsOk)
        {
            made.Value.Dispose();
        }
    }
}
