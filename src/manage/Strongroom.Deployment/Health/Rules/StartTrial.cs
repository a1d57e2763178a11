using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The result of trying what one HSM needs only at its next start. A member is null if the HSM lacks that part, or that fault.</summary>
public sealed record StartTrial(string? ExternalKey = null, string? ExternalKeyFault = null, string? FipsModule = null, string? FipsFault = null)
{
    /// <summary>The <see cref="FipsMark"/> of the present files.</summary>
    public ulong? Mark { get; init; }

    /// <summary>Starts a process for each external key and FIPS module. Returns the results by the HSMs' ids.</summary>
    internal static async Task<IReadOnlyDictionary<string, StartTrial>> RunAsync(Layout layout, HsmStatus[] hsms, bool isUnattended, CancellationToken cancel)
    {
        // One after the other, because HSMs can share a device that must get a wrong PIN only once.
        Dictionary<string, StartTrial> trials = [];
        foreach (var hsm in hsms)
        {
            var fips = FipsFiles.Of(layout, hsm.Id);
            var fipsFault = await FipsTrial.FindObstacleAsync(layout, hsm, cancel);

            // A sealed HSM tries its key by itself, and its state has the cause.
            var key = hsm.State is HsmRunState.Sealed or HsmRunState.Starting ? null : RootOfTrustFiles.ExternalKeyOf(layout.Hsm(hsm.Id));
            var keyFault = key is null ? null : await ExternalKeyTrial.FindFaultAsync(layout, hsm, cancel, isUnattended);
            var workingFips = fipsFault is null ? fips : null;
            ulong? mark = workingFips is null ? null : FipsMark.Of(workingFips.Module, workingFips.Config, workingFips.Certificate);
            trials[hsm.Hsm] = new(key, keyFault, fips?.Module, fipsFault) { Mark = mark };
        }

        return trials;
    }
}
