using System.Collections.Concurrent;
using Strongroom.Audit.Verification;
using Strongroom.Audit.Writer;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Identifiers;

namespace Strongroom.Audit.Tests;

/// <summary>A log in its own folder, with an identity key and a store for heads that both survive when the log is reopened.</summary>
internal sealed class TestLog : IAsyncDisposable, IAuditHeadKeeper
{
    public TestLog(Func<AuditOptions, AuditOptions>? change = null)
    {
        Options = new AuditOptions(Path.Combine(Folder, "log"), "cluster-test", "hsm-test")
        {
            SegmentBytes = 1 << 20,
            HeadInterval = TimeSpan.FromMinutes(1),
            Notice = Notices.Enqueue,
        };
        Options = change?.Invoke(Options) ?? Options;
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("audit-").FullName;

    public AuditOptions Options { get; set; }

    public KeySigner Signer { get; set; } = KeySigner.Create();

    /// <summary>The notices that the log's own loop has written.</summary>
    public ConcurrentQueue<string> Notices { get; } = [];

    public AuditHead? Newest { get; set; }

    public AuditLog Log { get; private set; } = null!;

    public AuditSubject Alice { get; } = new("alice", Role.CryptoUser, default, "127.0.0.9");

    public async Task<AuditLog> OpenAsync()
    {
        await Waiting.UntilAsync(TryOpenAsync, "the previous log's lock is free");
        return Log;

        async Task<bool> TryOpenAsync()
        {
            try
            {
                Log = await AuditLog.OpenAsync(Options, Signer, this);
                return true;
            }
            catch (AuditFailedException e) when (e.Message.Contains("another process is writing", StringComparison.Ordinal))
            {
                // If another test is starting a process, that process shares the previous log's lock until it runs its own program.
                return false;
            }
        }
    }

    public Task KeepAsync(AuditHead head, CancellationToken cancel)
    {
        Newest = head;
        return Task.CompletedTask;
    }

    public void Sign(ulong key, int count = 1)
    {
        Span<byte> digest = stackalloc byte[32];
        for (var i = 0; i < count; i++)
        {
            AuditLog.ComputeDigest(BitConverter.GetBytes(key + (ulong)i), digest);
            Log.Append(
                new AuditEvent
                {
                    Operation = AuditOperation.Sign,
                    Subject = Alice,
                    Session = new SessionId(3),
                    Mechanism = 0x1041,
                    Key = new ObjectHandle(key + (ulong)i),
                    Digest = digest,
                }
            );
        }
    }

    public VerificationReport Verify(params AuditHead[] anchors) => LogVerifier.Verify(Options.Directory, [Signer.Certificate], anchors);

    public List<AuditEntry> Entries() => [.. SegmentEntries.Of(Options.Directory)];

    /// <summary>The segment files, in order.</summary>
    public IReadOnlyList<SegmentFile> Segments() => LogFiles.Segments(Options.Directory);

    public async ValueTask DisposeAsync()
    {
        if (Log is not null)
        {
            await Log.DisposeAsync();
        }

        Signer.Dispose();
        Directory.Delete(Folder, recursive: true);
    }
}
