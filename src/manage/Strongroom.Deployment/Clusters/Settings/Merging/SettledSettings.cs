using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>Lets an idle server skip the comparison of settings whose records and files have not changed. One loop uses it.</summary>
public sealed class SettledSettings
{
    // A setting can name further files, and a file's date can miss a change.
    private static readonly TimeSpan CompareEvery = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (Inputs Inputs, PollTimer Validity)> _stores = [];

    internal static Inputs ReadInputs(ISettingStore store, RecordSet records, IEnumerable<SharedSetting> settings) =>
        new(records, store.Files.ReadDates(settings));

    /// <summary>Returns the records and file dates from when all settings were last in sync. Null if too old.</summary>
    internal Inputs? Find(ISettingStore store) => _stores.TryGetValue(store.Files.CommonFile, out var last) && !last.Validity.IsOver ? last.Inputs : null;

    internal void Add(ISettingStore store, Inputs inputs) => _stores[store.Files.CommonFile] = (inputs, new PollTimer(CompareEvery));

    internal sealed record Inputs(RecordSet Records, string Dates);
}
