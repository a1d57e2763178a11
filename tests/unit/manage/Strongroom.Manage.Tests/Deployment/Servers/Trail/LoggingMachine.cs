using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>A machine's trail, with the background work of its servers as single steps. A key of the test signs in place of an HSM.</summary>
internal sealed class LoggingMachine : IDisposable
{
    /// <summary>About a month of calls.</summary>
    public static readonly LogLimits Limits = new(TimeSpan.FromDays(TrailKeeping.DefaultDays), 7 << 10);

    private readonly LogRepository _repository;
    private readonly TestClock _clock;
    private readonly ECDsa _key;
    private readonly TrailMarker _marker;
    private AuditHead? _anchor;
    private LogArchive? _archive;

    public LoggingMachine(string folder, LogRepository repository, X509Certificate2 signer, TestClock clock)
    {
        (Layout, _repository, _key, _clock) = (new(folder), repository, signer.GetECDsaPrivateKey()!, clock);
        Log = new(new TrailFolders(Layout).LocalLog, long.MaxValue, clock);
        _marker = new(Log, (mark, _) => Task.FromResult<MarkSignature?>(Sign(mark)), clock) { Writer = () => (Path.GetFileName(folder), "") };
        File.WriteAllText(Path.Combine(Log.Folder, "hsm-a.crt"), signer.ExportCertificatePem());
    }

    public Layout Layout { get; }

    public TrailLog Log { get; }

    /// <summary>The log's id. It is known after the first round.</summary>
    public string Id => _archive!.Log;

    /// <summary>The size of the local parts that have their uses.</summary>
    public long Bytes => TrailPart.ListIn(Log.Folder).Where(part => part.Form <= PartForm.Compressed).Sum(part => new FileInfo(part.File).Length);

    /// <summary>Signs, compresses, frees and sends. Returns whether the repository has answered.</summary>
    public async Task<bool> RunRoundAsync()
    {
        await _marker.RunAsync(isLast: true, CancellationToken.None);
        new TrailKeeping(Log.Folder, written => written + Limits.Age <= _clock.Now, _ => { }) { ListStored = () => _archive!.Confirmed }.Run(
            Limits.Bytes,
            CancellationToken.None
        );

        // The kernel dates files by the real clock.
        foreach (var file in new DirectoryInfo(Log.Folder).GetFiles().Where(file => file.LastWriteTimeUtc < _clock.Start.UtcDateTime))
        {
            file.LastWriteTimeUtc = _clock.Now.UtcDateTime;
        }

        try
        {
            await _archive!.SendAsync(LocalLogs.ListCallFiles(Log.Folder), Limits, CancellationToken.None);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        Log.Dispose();
        _key.Dispose();
    }

    private MarkSignature Sign(TrailMark mark)
    {
        _archive ??= new(_repository, mark.Log, _clock);
        var previous = _anchor?.Chain ?? default;
        var (sequence, chain) = ((_anchor?.Sequence ?? 0) + 1, TrailLink.Next(previous, mark.Hash()));
        var signature = _key.SignData(
            AuditHead.SignedBytes("cluster", mark.Log, 0, sequence, chain, _clock.Now),
            HashAlgorithmName.SHA384,
            DSASignatureFormat.Rfc3279DerSequence
        );
        var head = new AuditHead("cluster", mark.Log, 0, sequence, chain, _clock.Now, signature);
        _anchor = head;
        return new(previous, "hsm-a", head);
    }
}
