using System.IO.Compression;
using Strongroom.Files;

namespace Strongroom.Trail;

/// <summary>
/// Compresses and indexes the finished parts of a log. While the log needs too much space, it deletes the uses of keys from its oldest parts. It deletes
/// management events only because of their age.
/// </summary>
/// <param name="maxBytes">The maximum size of all parts that still have their uses.</param>
/// <param name="isExpired">Whether the retention of management events is over for a part that was last marked at this time.</param>
/// <param name="report">Gets each part from which events were deleted, in its new form.</param>
public sealed class TrailKeeping(string folder, long maxBytes, Func<DateTimeOffset, bool> isExpired, Action<TrailPart> report)
{
    /// <summary>The days for which management events are kept, unless a setting says otherwise.</summary>
    public const int DefaultDays = 400;

    /// <exception cref="IOException">A part can't be replaced. The remaining parts are unchanged.</exception>
    public void Run(CancellationToken cancel)
    {
        // Another part may begin meanwhile. The part that is the newest now is not changed in any case.
        foreach (
            var part in TrailPart
                .In(folder)
                .SkipLast(1)
                .Where(part => part.Form == PartForm.Plain || (part.Form == PartForm.Compressed && !File.Exists(part.Index)))
        )
        {
            Rewrite(part, PartForm.Compressed, cancel);
        }

        // Only a part whose successor is signed certainly has all its marks.
        var parts = TrailPart.In(folder);
        var closed = parts[..Math.Max(0, Array.FindLastIndex(parts, part => File.Exists(part.Marks)))];
        var size = parts.Where(part => part.Form <= PartForm.Compressed).Sum(part => new FileInfo(part.File).Length);
        foreach (var part in closed.Where(part => part.Form == PartForm.Compressed).TakeWhile(_ => size > maxBytes))
        {
            size -= new FileInfo(part.File).Length;
            Rewrite(part, PartForm.Changes, cancel);
            report(part with { Form = PartForm.Changes });
        }

        Expire([.. TrailPart.In(folder).Take(closed.Length).TakeWhile(IsExpired)]);
    }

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
        var (next, blocks) = (part with { Form = form }, new List<TrailBlock>());
        var draft = Path.Combine(part.Folder, "draft");
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using (var source = part.Open())
        using (
            var target = new FileStream(
                draft,
                new FileStreamOptions
                {
                    Mode = FileMode.Create,
                    Access = FileAccess.Write,
                    UnixCreateMode = OwnerOnly,
                }
            )
        )
        {
            var (lines, previous) = (new MemoryStream(), new byte[64]);
            foreach (var line in TrailLines.Of(source))
            {
                if (form == PartForm.Compressed || TrailLines.IsChange(line.Span))
                {
                    lines.Write(form == PartForm.Changes ? TrailLines.Continuing(previous) : []);
                    lines.Write(line.Span);
                    lines.WriteByte((byte)'\n');
                }

                TrailLines.ValueOf(line.Span).CopyTo(previous);
                if (lines.Length >= TrailBlock.PlainBytes)
                {
                    cancel.ThrowIfCancellationRequested();
                    blocks.Add(WriteBlock(lines, target));
                }
            }

            blocks.AddRange(lines.Length > 0 ? [WriteBlock(lines, target)] : []);
            target.Flush();
            DiskSync.File(target.SafeFileHandle, draft);
        }

        // After a crash in between, the file has no index, and the next run repeats this.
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

        var block = TrailBlock.Of(offset, (int)(target.Position - offset), lines);
        lines.SetLength(0);
        return block;
    }

    private bool IsExpired(TrailPart part) => MarkFile.ReadLast(part) is { Signature.Head.Time: var time } && isExpired(time);

    // The marks of the newest deleted part stay. Their signed time shows that the beginning of the log was not cut off early.
    private void Expire(TrailPart[] expired)
    {
        foreach (var part in expired.Where(part => part.Form != PartForm.Gone))
        {
            DeleteForms(part, before: PartForm.Gone);
            report(part with { Form = PartForm.Gone });
        }

        Array.ForEach(expired[..Math.Max(0, expired.Length - 1)], part => File.Delete(part.Marks));
    }
}
