using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using static Strongroom.Audit.AuditOperation;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

public sealed class UnprotectedCallsTests
{
    private const ulong Trusted = 1;
    private const ulong Open = 2;
    private const ulong Other = 3;

    [Theory]
    [InlineData(WrapKey, Other, Other, Ckm.AesKeyWrap, "", Protections.WrapWithTrusted)]
    [InlineData(WrapKey, Other, Open, Ckm.AesKeyWrap, "", null)]
    [InlineData(WrapKey, Trusted, Other, Ckm.AesKeyWrap, "", null)]
    [InlineData(WrapKey, Trusted, Other, Ckm.AesGcm, "", Protections.WrapWithTrusted)]
    [InlineData(UnwrapKey, Other, Trusted, Ckm.AesKeyWrap, "", null)]
    [InlineData(UnwrapKey, Other, Trusted, Ckm.AesGcm, "", Protections.WrapWithTrusted)]
    [InlineData(UnwrapKey, Open, Other, Ckm.AesKeyWrap, "", Protections.WrapWithTrusted)]
    [InlineData(Decrypt, Trusted, null, Ckm.AesGcm, "", Protections.WrapWithTrusted)]
    [InlineData(Decrypt, Other, null, Ckm.AesGcm, "", null)]
    [InlineData(GetToken, null, null, 0UL, "User", Protections.NamedApprovals)]
    [InlineData(GetToken, null, null, 0UL, "CreateUser bob", null)]
    [InlineData(GetToken, Other, null, 0UL, "KeyUsage", null)]
    [InlineData(DestroyObject, Other, null, 0UL, "", null)]
    public void Successful_calls_are_counted_for_the_protection_that_refuses_them(
        AuditOperation operation,
        ulong? key,
        ulong? secondKey,
        ulong mechanism,
        string detail,
        string? protection
    )
    {
        var calls = new UnprotectedCalls(new HashSet<ulong> { Trusted }, new HashSet<ulong> { Open });
        foreach (var result in (uint[])[0, 0, 5])
        {
            var logged = new EventRecord(1, default, operation, 1, result, 0, (uint)mechanism, key, secondKey, null, null, detail);
            calls.Add(new(logged, new(1, 2, default, "web", ""), Log: null!));
        }

        Assert.Equal(protection is null ? [] : [(protection, "web", 2L)], calls.List(Protections.All).Select(call => (call.Protection, call.User, call.Count)));
    }
}
