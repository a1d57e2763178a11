using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.AuditClient;
using static Strongroom.Manage.Tests.Evidence.WrittenLog;

namespace Strongroom.Manage.Tests.Evidence;

public sealed class UnlabelledEventsTests
{
    [Theory]
    [InlineData("version 0.11.0; root of trust file", AuditOperation.DestroyObject, 0, false)]
    [InlineData("version 1.0.0", AuditOperation.ModifyObject, 2, false)]
    [InlineData("version 0.10.0; root of trust file", AuditOperation.DestroyObject, 0, true)]
    [InlineData("version 0.9.0", AuditOperation.ModifyObject, 2, true)]
    [InlineData("version 0.10.0", AuditOperation.Sign, 0, false)]
    [InlineData("version 0.10.0", AuditOperation.DestroyObject, 4, false)]
    [InlineData(null, AuditOperation.DestroyObject, 0, true)]
    public async Task Search_by_label_has_a_gap_only_where_an_hsm_logged_no_labels(string? start, AuditOperation unlabelled, int since, bool hasGap)
    {
        using var log = new WrittenLog();
        log.Add(1, AuditOperation.Start, detail: start);
        log.Add(3, unlabelled, key: 7);
        log.Add(4, AuditOperation.Start, detail: "version 0.12.0");
        log.Add(5, AuditOperation.DestroyObject, key: 8, detail: "label \"web\"");
        log.Add(6, AuditOperation.DestroyObject, key: 9, detail: "label \"other\"");
        log.Sign(6);
        var history = new HsmHistory(log.Hsm) { Segments = [.. LogFiles.Segments(log.Folder).Select(file => SegmentCopy.Of(log.Hsm, file))] };
        await using var reader = new AuditReader([history], new());

        Assert.Equal([8UL], await reader.FindFormerKeysAsync("web", Day(since), TestContext.Current.CancellationToken));
        Assert.Equal(hasGap ? [Day(3)] : [], reader.Gaps.Select(gap => gap.Until));
    }
}
