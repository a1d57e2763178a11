using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Audit;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>
/// Tests with a log that the machine a writes and sends to a repository. It has two parts a day, each with a use and a
/// change.
/// </summary>
public abstract class WrittenTrail : IDisposable
{
    protected const int Calls = 16;

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256); // Much faster than the P-384 of real HSMs.
    private AuditHead? _head;

    protected WrittenTrail()
    {
        Signer = new CertificateRequest("CN=hsm-a", _key, HashAlgorithmName.SHA384).CreateSelfSigned(Clock.Start, Clock.Start.AddDays(1));
        Repository = new(new RegionRecord(1, Folder["store"]) { IsMarked = true }, new byte[32], "cluster");
        FolderRepository.Mark(Folder["store"]);
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Own).FullName, "hsm-a.crt"), Signer.ExportCertificatePem());
    }

    private protected TemporaryDirectory Folder { get; } = new();

    private protected TestClock Clock { get; } = new(new DateTimeOffset(2026, 3, 1, 6, 0, 0, TimeSpan.Zero));

    /// <summary>The certificate of the HSM that signs the log.</summary>
    private protected X509Certificate2 Signer { get; }

    private protected LogRepository Repository { get; }

    /// <summary>The times of the calls.</summary>
    private protected List<DateTimeOffset> Written { get; } = [];

    private protected AuditHead Head => _head ?? throw new InvalidOperationException("Nothing is signed yet.");

    private protected string Own => Folder["a/trail"];

    private protected string Id => Head.Hsm;

    private protected string Stored => Folder[$"store/logs/cluster/{Id}"];

    private protected string Cache => Folder[$"b/other-logs/{Id}"];

    public void Dispose()
    {
        Signer.Dispose();
        _key.Dispose();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static LogGap[] GapsOf(TrailSource log, DateTimeOffset expired = default) =>
        [.. log.FindGaps(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, expired)];

    private protected Task<TrailListing> ListAsync(string machine) =>
        TrailListing.FetchAsync(new(new Layout(Folder[machine])), () => Repository, machine == "a" ? Id : null, CancellationToken.None);

    private protected void Harm(string folder, string harm)
    {
        switch (harm.Split(' '))
        {
            case ["thin"]:
                new TrailKeeping(folder, _ => false, _ => { }).Run(maxBytes: 1, CancellationToken.None);
                break;
            case ["unmount"]:
                Directory.Move(Folder["store"], Folder["away"]);
                Directory.CreateDirectory(Folder["store"]);
                break;
            case ["delete", var files]:
                Array.ForEach(Directory.GetFiles(folder, files), File.Delete);
                break;
            case ["damage", var files]:
                Array.ForEach(Directory.GetFiles(folder, files), file => File.WriteAllBytes(file, new byte[new FileInfo(file).Length]));
                break;
            case ["cut", var files]:
                Array.ForEach(Directory.GetFiles(folder, files), file => File.WriteAllBytes(file, File.ReadAllBytes(file)[..^40]));
                break;
        }
    }

    private protected async Task WriteAsync()
    {
        using var log = new TrailLog(Own, long.MaxValue, Clock);
        var marker = new TrailMarker(log, (mark, _) => Task.FromResult<MarkSignature?>(Sign(mark)), Clock) { Writer = () => ("a", "kms-a") };
        for (var number = 0; number < Calls; number++)
        {
            if (number % 4 == 2)
            {
                log.BeginPart();
            }

            var line = Encoding.UTF8.GetBytes($$"""{"eventTime":"{{Clock.Now:O}}","readOnly":{{(number % 2 == 0 ? "true" : "false")}}}""");
            log.Append(line, [line.Length]);
            await marker.RunAsync(isLast: true, CancellationToken.None);
            Written.Add(Clock.Now);
            Clock.Advance(number % 2 == 0 ? TimeSpan.FromSeconds(1) : TimeSpan.FromHours(12));
        }

        new TrailKeeping(Own, _ => false, _ => { }).Run(long.MaxValue, CancellationToken.None);
        await new LogShipper(Repository, Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
    }

    private protected MarkSignature Sign(TrailMark mark)
    {
        var previous = _head?.Chain ?? default;
        var (sequence, chain) = ((_head?.Sequence ?? 0) + 1, TrailLink.Next(previous, mark.Hash()));
        var signature = _key.SignData(
            AuditHead.SignedBytes("cluster", mark.Log, 0, sequence, chain, Clock.Now),
            HashAlgorithmName.SHA384,
            DSASignatureFormat.Rfc3279DerSequence
        );
        _head = new("cluster", mark.Log, 0, sequence, chain, Clock.Now, signature);
        return new(previous, "hsm-a", _head);
    }
}
