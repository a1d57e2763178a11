using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Processes;
using Strongroom.Kms;
using Strongroom.Kms.Trail;

namespace Strongroom.Deployment.Trail;

/// <summary>Reads the KMS's log of calls. Each call is one line in CloudTrail's format.</summary>
public sealed class TrailReader
{
    /// <exception cref="RefusalException">The deployment has no KMS.</exception>
    public TrailReader(Layout layout)
    {
        var files = new KmsFiles(layout);
        files.Require();
        Folder = KmsSetup.TrailIn(files.Folder);
    }

    public string Folder { get; }

    public IEnumerable<string> ReadNewest(CallFilter filter, int count) => TrailFiles.ReadNewest(Folder, count, Selection(filter), filter.Includes);

    public void RequireCalls()
    {
        if (TrailFiles.In(Folder) is [])
        {
            throw new RefusalException($"There are no calls in {Folder} yet.");
        }
    }

    /// <summary>Passes on each new call that matches, until it is cancelled. Call <see cref="RequireCalls"/> first.</summary>
    public Task FollowAsync(CallFilter filter, Action<string> show, TimeProvider time, CancellationToken cancel)
    {
        var takes = Selection(filter);
        return LogTail.FollowAsync(() => TrailFiles.In(Folder)[^1], ShowEvent, time, cancel);

        void ShowEvent(string line)
        {
            if (TrailFiles.IsEvent(line) && takes(line))
            {
                show(line);
            }
        }
    }

    // Without a filter, no line is parsed. So --json also prints damaged lines.
    private static Func<string, bool> Selection(CallFilter filter) => filter == new CallFilter() ? _ => true : line => filter.Takes(LoggedCall.Parse(line));
}
