using System.Text.Json.Nodes;
using Strongroom.Hsm.Audit;

namespace Strongroom.Hsm.Tests.Audit;

public sealed class AuditRetentionTests
{
    [Fact]
    public void Retention_in_effect_keeps_all_that_admins_have_approved_and_has_the_capacity_of_its_file()
    {
        AuditRetention[] all =
        [
            .. from keep in new TimeSpan?[] { null, TimeSpan.FromDays(1), TimeSpan.FromDays(2) }
            from full in Enum.GetValues<AuditFull>().Cast<AuditFull?>().Append(null)
            from capacity in Enumerable.Range(4, 2)
            from segment in Enumerable.Range(1, 2)
            select new AuditRetention(keep, full, capacity, segment),
        ];

        foreach (AuditRetention own in all)
        {
            Assert.Equal(own, own.AtLeast(own));
            Assert.DoesNotContain(all, approved => own.AtLeast(approved).KeepsLessThan(approved) || own.AtLeast(approved).Capacity < own.Capacity);
        }
    }

    [Fact]
    public void Record_with_empty_segments_leaves_the_log_usable()
    {
        var approved = AuditRetention.Parse(new JsonObject { ["whenFull"] = "refuse", ["segmentMiB"] = 0 });

        Assert.Equal(1L << 20, AuditRetention.Default.AtLeast(approved).SegmentBytes);
    }
}
