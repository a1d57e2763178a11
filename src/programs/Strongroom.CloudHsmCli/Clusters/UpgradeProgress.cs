namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>
/// Shows the progress of a rolling upgrade. While an HSM runs an older program than the others, the cluster does not write records in the
/// newest format.
/// </summary>
internal static class UpgradeProgress
{
    /// <summary>Returns a sentence for each HSM that still has to be upgraded.</summary>
    public static IEnumerable<string> Pending(IReadOnlyCollection<HsmHealth> answers)
    {
        var newest = answers.Max(ProgramOf);
        return answers
            .Where(answer => ProgramOf(answer).CompareTo(newest) < 0)
            .Select(answer =>
                $"{answer.Health.Hsm} runs an older program ({answer.Health.Version}) than other HSMs ({newest.Version}). Install the new version there too and restart it: until then the cluster writes records that the older program reads"
            );
    }

    // HSMs of the first release do not report which format they can read.
    private static (ulong ReadForm, Version Version) ProgramOf(HsmHealth answer) =>
        (answer.ReadForm, Version.TryParse(answer.Health.Version, out var version) ? version : new Version(0, 0));
}
