using System.IO.Compression;
using Strongroom.Files;

namespace Strongroom.Trail;

/// <summary>Compresses and indexes a log's finished parts. Events of changes are deleted only by age.</summary>
/// <remarks>To make room, it deletes other events from the oldest parts, first those in the repository.</remarks>
/// <param name="isExpired">Whether the retention of management events is over for a part that was last marked at this time.</param>
/// <param name="report">Gets each part from which events were deleted, in its new form.</param>
public sealed class TrailKeeping(string folder, Func<DateTimeOffset, bool> isExpired, Action<TrailPart> report)
{
    /// <summary>The days for which calls are kept, unless a setting says otherwise.</summary>
    public const int DefaultDays = 400;

    // Damaged files are never rewritten, because their new form would replace the good copies on other machines.
    private readonly HashSet<string> _damagedFiles = [];

    /// <summary>Gets a size above the maximum, and confirms that uses may be deleted because of it.</summary>
    public Func<long, bool> IsTooLarge { get; init; } = _ => true;

    /// <summary>Returns the names of the parts that were read back from the repository.</summary>
    public Func<string[]> ListStored { get; init; } = () => [];

    /// <param name="maxBytes">The maximum total size of the parts that still have their events of key uses.</param>
    /// <exception cref="IOException">A part can't be replaced. The remaining parts are unchanged.</exception>
    public void Run(long maxBytes, CancellationToken cancel)
    {
        // Skip the newest part, because it may still be written to.
        var finished = TrailPart.ListIn(folder).SkipLast(1);
        foreach (var part in finished.Where(NeedsCompression))
        {
            TryRewrite(part, PartForm.Compressed, cancel);
        }

        // Delete expired parts first. That may free enough space to keep the younger ones whole.
        Expire();
        DeleteUsesAbove(maxBytes, cancel);
    }

    /// <summary>Deletes the parts whose retention has ended.</summary>
    public void Expire()
    {
        TrailPart[] expired = [.. ListClosedParts().TakeWhile(IsExpired)];
        foreach (var part in expired.Where(part => part.Form != PartForm.Gone))
        {
            DeleteForms(part, before: PartForm.Gone);
            report(part with { Form = PartForm.Gone });
        }

        // Keep the marks of the newest expired part. Their signed time proves that nothing was deleted too early.
        Array.ForEach([.. expired.SkipLast(1)], part => File.Delete(part.Marks));
    }

    private static bool NeedsCompression(TrailPart part) => part.Form == PartForm.Plain || (part.Form == PartForm.Compressed && !File.Exists(part.Index));

    private static void DeleteForms(TrailPart part, PartForm before)
    {
        for (var form = PartForm.Plain; form < before; form++)
        {
            File.Delete((part with { Form = form }).File);
            File.Delete((part with { Form = form }).Index);
        }
    }

    private static void Rewrite(TrailPart part, PartForm form, CancellationToken cancel)
    {
        var next = part with { Form = form };
        var blocks = new List<TrailBlock>();
        var draft = Path.Combine(part.Folder, "draft");
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using (var source = part.Open())
        using (var target = PrivateFiles.Open(draft, new() { Mode = FileMode.Create, Access = FileAccess.Write }, OwnerOnly))
        {
            var lines = new MemoryStream();
            var previousHash = new byte[64];
            foreach (var line in TrailLines.Read(source))
            {
                if (form == PartForm.Compressed || TrailLines.IsChange(line.Span))
                {
                    lines.Write(form == PartForm.Changes ? TrailLines.CreateContinuation(previousHash) : []);
                    lines.Write(line.Span);
                    lines.WriteByte((byte)'\n');
                }

                TrailLines.ChainValueOf(line.Span).CopyTo(previousHash);
                if (lines.Length >= TrailBlock.PlainBytes)
                {
                    cancel.ThrowIfCancellationRequested();
                    blocks.Add(WriteBlock(lines, target));
                }
            }

            if (lines.Length > 0)
            {
                blocks.Add(WriteBlock(lines, target));
            }

            target.Flush();
            DiskSync.File(target.SafeFileHandle, draft);
        }

        // A crash between these steps leaves the file without an index. The next run then rewrites it.
        DurableFile.Rename(draft, next.File);
        DeleteForms(part, before: form);
        DurableFile.Replace(next.Index, TrailBlock.WriteIndex(blocks), OwnerOnly);
    }

    private static TrailBlock WriteBlock(MemoryStream lines, FileStream target)
    {
        var offset = target.Position;
        using (var gzip = new GZipStream(target, CompressionLevel.Fastest, leaveOpen: true))
        {
            lines.WriteTo(gzip);
        }

        var block = TrailBlock.Create(offset, (int)(target.Position - offset), lines);
        lines.SetLength(0);
        return block;
    }

    // Returns the parts that are older than the newest marked part. Only they are certain to have all their marks.
    private TrailPart[] ListClosedParts()
    {
        var parts = TrailPart.ListIn(folder);
        return parts[..Math.Max(0, Array.FindLastIndex(parts, part => File.Exists(part.Marks)))];
    }

    private void DeleteUsesAbove(long maxBytes, CancellationToken cancel)
    {
        var size = TrailPart.ListIn(folder).Where(part => part.Form <= PartForm.Compressed).Sum(part => new FileInfo(part.File).Length);
        if (size <= maxBytes)
        {
            return;
        }

        var inRepository = ListStored().ToHashSet();
        var compressed = ListClosedParts().Where(part => part.Form == PartForm.Compressed);
        var backedUpFirst = compressed.OrderByDescending(part => inRepository.Contains(part.Name));
        foreach (var part in backedUpFirst)
        {
            if (size <= maxBytes || !IsTooLarge(size))
            {
                return;
            }

            var length = new FileInfo(part.File).Length;
            if (TryRewrite(part, PartForm.Changes, cancel))
            {
                size -= length;
                report(part with { Form = PartForm.Changes });
            }
        }
    }

    private bool TryRewrite(TrailPart part, PartForm newForm, CancellationToken cancel)
    {
        if (_damagedFiles.Contains(part.File) || !TrailVerifier.IsWhole(part))
        {
            _damagedFiles.Add(part.File);
            return false;
        }

        Rewrite(part, newForm, cancel);
        return true;
    }

    private bool IsExpired(TrailPart part) => isExpired(MarkFile.TryReadLast(part)?.Signature?.Head.Time ?? part.EndOfDay);
}
