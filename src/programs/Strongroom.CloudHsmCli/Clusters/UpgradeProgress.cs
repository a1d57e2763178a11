namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>Reports on a rolling upgrade. The cluster writes the newest format only when all HSMs read it.</summary>
internal static class UpgradeProgress
{
    /// <summary>Returns a sentence for each HSM that still has to be upgraded.</summary>
    public static IEnumerable<string> DescribeOutdatedHsms(IReadOnlyCollection<HsmHealth> answers)
    {
        var newest = answers.Max(ReleaseOf);
        return answers
            .Where(answer => ReleaseOf(answer).CompareTo(newest) < 0)
            .Select(answer =>
                $"{answer.Health.Hsm} runs an older program ({answer.Health.Version}) than other HSMs ({newest.Version}). Install the new version there too and restart it: until then the cluster writes records that the older program reads"
            );
    }

    // Orders HSMs by the newest record format that they read, then by version.
    private static (ulong ReadForm, Version Version) ReleaseOf(HsmHealth answer) =>
        (answer.ReadForm, Version.TryParse(answer.Health.Version, out var version) ? version : new Version(0, 0));
}
