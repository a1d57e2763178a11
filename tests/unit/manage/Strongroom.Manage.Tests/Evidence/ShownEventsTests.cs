using Strongroom.Audit;
using Strongroom.Evidence.Gathering;

namespace Strongroom.Manage.Tests.Evidence;

public sealed class ShownEventsTests
{
    // Sessions, reads, uses of keys, steps that a later event sums up, and operations that no HSM logs.
    private const string LeftOut = """
        Logout ResumeLogin EndInstance OpenSession CloseSession DestroySessionObject DeleteToken
        GetToken AttestKey AuditRead GetMetadataKey
        Encrypt Decrypt Sign Verify Digest SignRecover VerifyRecover GenerateRandom SeedRandom SealData OpenData UseKeyToken
        RestoreBegin BeginKeyImport BeginTokenEpoch
        None LockUser UnlockUser
        """;

    [Fact]
    public void Evidence_shows_every_operation_that_is_not_left_out_on_purpose() =>
        Assert.Equal(LeftOut.Split().Select(Enum.Parse<AuditOperation>).Order(), Enum.GetValues<AuditOperation>().Except(ShownEvents.All.Keys));
}
