namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>What <see cref="SettingRules"/> needs to know besides the values.</summary>
/// <param name="IsEssential">See <see cref="SharedSetting.IsEssential"/>.</param>
/// <param name="IsRestored">Whether the records come from a restore that is not merged yet.</param>
/// <param name="IsRestoredAsFile">See <see cref="SharedSetting.IsRestoredAsFile"/>.</param>
/// <param name="IsLeftOut">Whether that restore is a trial, and trials leave the setting out.</param>
internal readonly record struct MergeContext(bool IsEssential, bool IsRestored, bool IsRestoredAsFile, bool IsLeftOut);
