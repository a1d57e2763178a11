using System.Reflection;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.KmsKeys;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Tests.Membership;

/// <summary>The gate: a format that 0.11.0 can't read is written only when every member can read it.</summary>
public sealed class FormRecordTests
{
    [Theory]
    [InlineData(new[] { 11, 11, 11 }, 11, null)]
    [InlineData(new[] { 12, 12, 11 }, 11, null)]
    [InlineData(new[] { 12, 12, 10 }, 11, null)] // a member that has not started since the store was raised
    [InlineData(new[] { 12, 12, 12 }, 11, 12)]
    [InlineData(new[] { 13, 12, 13 }, 11, 12)]
    [InlineData(new[] { 12, 12, 12 }, 12, null)]
    public void Format_rises_only_to_what_all_members_read(int[] readable, int written, int? raised)
    {
        var members = readable.Select(form => KmsHsm.Member(TestHsm.HsmName) with { RecordForm = form });

        Change[] changes = FormRecord.RaiseIfAllCanRead(members, written);

        Assert.Equal(raised is { } form ? [FormRecord.Put(form).Content!.Value.ToArray()] : [], changes.Select(change => change.Content!.Value.ToArray()));
    }

    [Fact]
    public async Task New_cluster_stays_in_the_format_of_0_11_beside_a_member_that_reads_more()
    {
        await using TestHsm hsm = await KmsHsm.FoundAsync();
        Member next = KmsHsm.Member("hsm-othertother") with { RecordForm = 12 };
        await hsm.WriteElsewhereAsync(Change.Put(MemberRecord.PathOf(next.Hsm), MemberRecord.Write(next)));

        await hsm.Module.Membership.UpdateMemberAsync(TestHsm.HsmName, "127.0.0.2", 2223);

        Assert.Equal((2, 11), (hsm.Module.Membership.Members.Count, hsm.Module.Membership.WrittenForm));
    }

    [Fact]
    public void Later_format_is_refused() => Assert.Throws<StoreException>(() => FormRecord.Read(FormRecord.Put(Member.NewestForm + 1).Content!.Value));

    // 0.11.0 stops at a record, a setting or a role that it does not know. A new one needs the next format, and must wait for it.
    [Fact]
    public void Only_what_0_11_reads_is_stored()
    {
        const string Settings =
            "approve-rights auto-join kms-retention local-socket login-age named-approvals password-approvals pkcs1-decryption "
            + "require-fips-provider restart-unsealed revocation-within short-wrap-tags strict-fips trusted-gcm-unwrap wrap-with-trusted";
        const string Paths =
            "anchors/ audit/ certificate cluster epochs/ form kms/ kms/ends/ kms/epochs/ kms/holders/ kms/partners/ kms/renewals/ kms/rotation kms/secret "
            + "kms/servers/ members/ module/ module/requests/ module/trusted-gcm-unwrap mtls next-tls-key objects/ quorum rotation shared/ users/ withdrawn/";
        var recordTypes = typeof(Module)
            .Assembly.GetTypes()
            .Where(type => type.Name.EndsWith("Record", StringComparison.Ordinal) || type == typeof(KmsRecords));
        var paths =
            from type in recordTypes
            from constant in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            where constant.IsLiteral && constant.FieldType == typeof(string) && (constant.Name is "Path" or "Prefix" || type == typeof(KmsRecords))
            select (string)constant.GetRawConstantValue()!;

        Assert.Equal(11, Member.NewestForm);
        Assert.Equal(Settings, string.Join(' ', ClusterSetting.All.Select(setting => setting.Name).Order(StringComparer.Ordinal)));
        Assert.Equal(Paths, string.Join(' ', paths.Order(StringComparer.Ordinal)));
        Assert.Equal(Role.Auditor, Enum.GetValues<Role>().Max());
    }
}
