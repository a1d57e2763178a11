using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Sharing;

/// <summary>Lets an idle server skip the comparison of settings whose records and files have not changed. One loop uses it.</summary>
public sealed class SettledSettings
{
    // A setting can name further files, and a file's date can miss a change.
    private static readonly TimeSpan CompareEvery = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (Inputs Seen, PollTimer Valid)> _stores = [];

    internal static Inputs Observe(RecordSet records, IEnumerable<string> files) =>
        new(records, string.Join(' ', files.Distinct().Select(file => File.GetLastWriteTimeUtc(file).Ticks)));

    internal bool Contains(ISettingStore store, Inputs seen) => _stores.TryGetValue(store.CommonFile, out var last) && last.Seen == seen && !last.Valid.IsOver;

    internal void Add(ISettingStore store, Inputs seen) => _stores[store.CommonFile] = (seen, new PollTimer(CompareEvery));

    internal sealed record Inputs(RecordSet Records, string Dates);
}
