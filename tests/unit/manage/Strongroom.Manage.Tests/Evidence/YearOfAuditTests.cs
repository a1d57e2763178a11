using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.AuditClient;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Evidence.Gathering;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Identifiers;

namespace Strongroom.Manage.Tests.Evidence;

/// <summary>An HSM with a small log works for 400 days and is removed. An auditor then has only the repository.</summary>
[SystemTest(Needs.Computing)]
public sealed class YearOfAuditTests : IDisposable, IAuditSigner, IAuditHeadKeeper
{
    private const string Id = "hsm-abcdefghijk";
    private const int Capacity = 1 << 20;

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _clock = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
    private int _uses;

    AuditDigest IAuditSigner.PublicKeySha256 => AuditDigest.From(SHA256.HashData(_key.ExportSubjectPublicKeyInfo()));

    AuditHead? IAuditHeadKeeper.Newest => null;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Local => _folder["audit"];

    byte[] IAuditSigner.Sign(ReadOnlySpan<byte> data) => _key.SignData(data, HashAlgorithmName.SHA384, DSASignatureFormat.Rfc3279DerSequence);

    bool IAuditSigner.Verify(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) =>
        _key.VerifyData(data, signature, HashAlgorithmName.SHA384, DSASignatureFormat.Rfc3279DerSequence);

    Task IAuditHeadKeeper.KeepAsync(AuditHead head, CancellationToken cancel) => Task.CompletedTask;

    public void Dispose()
    {
        _key.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_use_is_found_and_verified_after_an_outage_and_a_removal()
    {
        var store = new LogRepository(new RegionRecord(1, Directory.CreateDirectory(_folder["store"]).FullName), new byte[32], "cluster");
        await LiveAsync(new(store, Id, _clock));
        Assert.True(LogFiles.Segments(Local)[0].Number > 1);
        await EndedAuditLogs.SendAsync(store, Id, Local, _ => false, Cancel);

        var archive = new AuditArchive();
        await ArchivedAuditLogs.AddRepositoryCopiesAsync(archive, store, Cancel);
        await using var reader = new AuditReader([new HsmHistory(Id) { Left = _clock.Now.AddMinutes(1) }], archive);
        Assert.Equal(_uses, await reader.ReadAsync(new(), null, Cancel).CountAsync(IsUse, Cancel));
        Assert.Empty(reader.Gaps);

        var copy = Directory.CreateDirectory(_folder["copy"]).FullName;
        await new LogBackfill(archive, since: null).FillAsync(Id, copy, listedFrom: null, Cancel);
        var verified = CopiedLog.Verify(Id, copy, isRestoreTest: false, []);
        Assert.True(verified.Report.IsIntact, verified.Report.ToString());
        Assert.Equal(_uses, verified.SignedEntries().Count(IsUse));
    }

    private static bool IsUse(AuditEntry entry) => entry.Event.Operation == AuditOperation.Sign;

    private async Task LiveAsync(LogArchive archive)
    {
        var options = new AuditOptions(Local, "cluster", Id)
        {
            SegmentBytes = 64 << 10,
            Capacity = Capacity,
            HeadInterval = TimeSpan.FromMilliseconds(5),
            Clock = _clock,
        };
        await using var log = await AuditLog.OpenAsync(options, this, this);
        using var certificate = new CertificateRequest("CN=test", _key, HashAlgorithmName.SHA384).CreateSelfSigned(_clock.Now, _clock.Now.AddYears(2));
        await File.WriteAllTextAsync(Path.Combine(Local, LogFiles.Certificates), certificate.ExportCertificatePem(), Cancel);
        for (var day = 0; day <= 400; day += 5)
        {
            _clock.Advance(TimeSpan.FromDays(5));
            await UseAsync(log);
            if (day is >= 300 and < 330)
            {
                Directory.Move(_folder["store"], _folder["away"]);
                await Assert.ThrowsAnyAsync<IOException>(() => SendAsync(archive));
                Directory.Move(_folder["away"], _folder["store"]);
            }
            else
            {
                await Waiting.UntilAsync(() => TrySendAsync(archive), "the log is sent");
            }
        }

        await UseAsync(log);
        log.Append(
            new AuditEvent
            {
                Operation = AuditOperation.EraseHsm,
                Subject = AuditSubject.Hsm,
                Detail = Id,
            }
        );
    }

    // Waits for a round of the log's own loop, which compresses and frees segments.
    private async Task UseAsync(AuditLog log)
    {
        for (var count = 0; count < 200; count++, _uses++)
        {
            await Waiting.UntilAsync(() => log.AdmitsOperations);
            log.Append(
                new AuditEvent
                {
                    Operation = AuditOperation.Sign,
                    Subject = AuditSubject.Hsm,
                    Digest = RandomNumberGenerator.GetBytes(32),
                }
            );
        }

        var last = log.LastSequence;
        await Waiting.UntilAsync(() => log.ReadStatus().Newest?.Sequence >= last);
    }

    private async Task<bool> TrySendAsync(LogArchive archive)
    {
        try
        {
            await SendAsync(archive);
            return true;
        }
        catch (FileNotFoundException)
        {
            return false; // The log has compressed or freed a segment while it was listed.
        }
    }

    private async Task SendAsync(LogArchive archive)
    {
        await archive.SendAsync(LocalLogs.ListAuditFiles(Local), new(TimeSpan.MaxValue, Capacity / 2), Cancel);
        var receipt = StoredReceipt.Describe(Local, path => archive.Confirmed.Contains(LogPiece.PartNameOf(Path.GetFileName(path))));
        await File.WriteAllTextAsync(Path.Combine(Local, StoredReceipt.FileName), receipt, Cancel);
    }
}
