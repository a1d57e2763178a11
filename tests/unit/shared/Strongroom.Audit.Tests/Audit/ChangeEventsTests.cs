using Strongroom.Audit.Records;
using static Strongroom.Audit.AuditOperation;

namespace Strongroom.Audit.Tests.Audit;

public sealed class ChangeEventsTests
{
    private const ulong Stored = 7;
    private const ulong Session = (1UL << 62) | 7;

    [Theory]
    [InlineData(Sign, Stored, null, 0u, false)]
    [InlineData(OpenData, null, null, 0u, false)]
    [InlineData(Login, null, null, 0u, false)]
    [InlineData(DeriveKey, Session, Stored, 0u, false)]
    [InlineData(UnwrapKey, Session, Stored, 0u, false)]
    [InlineData(WrapKey, Stored, Session, 0u, false)]
    [InlineData(DestroyObject, Stored, null, 0x82u, false)]
    [InlineData(DestroyObject, Stored, null, 0x30u, true)]
    [InlineData(WrapKey, Session, Stored, 0u, true)]
    [InlineData(CopyObject, Session, Stored, 0u, true)]
    [InlineData(ReadSecretValue, Stored, null, 0u, true)]
    [InlineData(GenerateKey, Stored, null, 0u, true)]
    [InlineData(CreateUser, null, null, 0u, true)]
    [InlineData(AuditKept, Session, null, 0u, true)]
    public void Only_what_concerns_stored_state_is_a_change(AuditOperation operation, ulong? key, ulong? secondKey, uint result, bool isChange) =>
        Assert.Equal(isChange, ChangeEvents.IsChange(new EventRecord(1, default, operation, 1, result, 0, null, key, secondKey, null, null, "")));
}
