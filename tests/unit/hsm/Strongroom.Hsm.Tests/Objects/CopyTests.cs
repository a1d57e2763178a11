using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Objects;

/// <summary>Copying a key must not bypass the restrictions in its attributes (PKCS#11 3.2, C_CopyObject).</summary>
public sealed class CopyTests
{
    private static readonly RawAttribute[] Fixed =
    [
        AttributeType.Modifiable.Is(false),
        AttributeType.ValueLen.Is(32UL),
        AttributeType.Encrypt.Is(true),
        AttributeType.Label.Is("fixed"),
        AttributeType.EndDate.Is("20300101"),
        AttributeType.UnwrapTemplate.Is(AttributeType.Extractable.Is(false)),
        AttributeType.Sign.Is(false),
        AttributeType.Verify.Is(false),
    ];

    public static TheoryData<AttributeType, bool, Rv> Flags =>
        new()
        {
            { AttributeType.Encrypt, true, Rv.Ok },
            { AttributeType.Encrypt, false, Rv.Ok },
            { AttributeType.Decrypt, false, Rv.Ok },
            { AttributeType.Decrypt, true, Rv.AttributeReadOnly },
            { AttributeType.Sign, true, Rv.AttributeReadOnly },
            { AttributeType.Verify, true, Rv.AttributeReadOnly },
            { AttributeType.Wrap, true, Rv.AttributeReadOnly },
            { AttributeType.Unwrap, true, Rv.AttributeReadOnly },
            { AttributeType.Derive, true, Rv.AttributeReadOnly },
            { AttributeType.Modifiable, true, Rv.AttributeReadOnly },
            { AttributeType.Extractable, false, Rv.Ok },
            { AttributeType.WrapWithTrusted, true, Rv.Ok },
            { AttributeType.Token, true, Rv.Ok },
            { AttributeType.Destroyable, false, Rv.Ok },
        };

    [Theory]
    [MemberData(nameof(Flags))]
    public async Task Copy_of_an_unmodifiable_key_gets_no_new_use(AttributeType type, bool value, Rv expected) =>
        Assert.Equal(expected, (await CopyAsync(type.Is(value))).Rv);

    [Fact]
    public async Task Copy_of_an_unmodifiable_key_keeps_its_templates_and_dates()
    {
        Assert.Equal(Rv.Ok, (await CopyAsync(AttributeType.Label.Is("other"))).Rv);
        Assert.Equal(Rv.Ok, (await CopyAsync(AttributeType.EndDate.Is("20300101"))).Rv);
        Assert.Equal(Rv.AttributeReadOnly, (await CopyAsync(AttributeType.EndDate.Is("20400101"))).Rv);
        Assert.Equal(Rv.AttributeReadOnly, (await CopyAsync(AttributeType.UnwrapTemplate.Is(AttributeType.Extractable.Is(true)))).Rv);
        Assert.Equal(Rv.AttributeReadOnly, (await CopyAsync(AttributeType.WrapTemplate.Is(AttributeType.Extractable.Is(true)))).Rv);
    }

    private static async Task<Outcome<ObjectHandle>> CopyAsync(RawAttribute change)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        Outcome<ObjectHandle> made = await hsm.Module.Keys.GenerateAsync(
            alice.Caller,
            alice.ReadWrite,
            alice.NextCreation(),
            TestCalls.AesKeyGen,
            Fixed,
            TestHsm.Cancel
        );
        return await hsm.Module.Objects.CopyAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), made.Value, [change], TestHsm.Cancel);
    }
}
