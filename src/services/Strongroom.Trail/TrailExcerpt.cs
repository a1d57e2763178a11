using System.IO.Compression;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Strongroom.Trail;

/// <summary>Copies the changes of a period out of a verified trail, with everything that proves them offline.</summary>
public static class TrailExcerpt
{
    /// <summary>Writes each part in the form <see cref="PartForm.Changes"/>, with its newest signed mark and the signer's certificate.</summary>
    public static void Write(TrailSource log, string folder, DateTimeOffset? since, DateTimeOffset until)
    {
        Directory.CreateDirectory(folder);

        bool EndsBefore(TrailPart part) => part.EndOfDay < since;

        // The day after the period is included, because a call around midnight can be in the next day's part.
        bool BeginsAfter(TrailPart part) => part.EndOfDay.AddDays(-2) >= until;
        foreach (var copies in log.Parts.Where(part => !EndsBefore(part.Local) && !BeginsAfter(part.Local)))
        {
            // Read the mark before the lines, so that the copy has every line that the mark covers.
            var signed = copies.LastSigned;
            var copy = copies.Local with { Folder = folder, Form = PartForm.Changes };
            var isCopied = copies.Read(part => WriteChanges(part, copy.File), needsOnlyChanges: true);
            if (isCopied && signed?.Signature is { } signature)
            {
                File.WriteAllText(copy.Marks, $"{signed.Mark.Text}\n{signature.Text}\n", new UTF8Encoding(false));
                CopyCertificates(Path.Combine(log.Folder, $"{signature.Hsm}.crt"), Path.Combine(folder, $"{signature.Hsm}.crt"));
            }
        }
    }

    // Copies only certificates, because the servers could replace the source with a link to any file.
    private static void CopyCertificates(string source, string target)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPemFile(source);
        File.WriteAllText(target, certificates.ExportCertificatePems() + "\n");
    }

    // Returns false if the part's lines were deleted.
    private static bool WriteChanges(TrailPart part, string path)
    {
        if (part.Form == PartForm.Gone)
        {
            File.Delete(path);
            return false;
        }

        using var source = part.Open();
        using var target = new GZipStream(File.Create(path), CompressionLevel.Fastest);
        var previousHash = new byte[64];
        foreach (var line in TrailLines.Read(source))
        {
            if (TrailLines.IsChange(line.Span))
            {
                target.Write(TrailLines.CreateContinuation(previousHash));
                target.Write(line.Span);
                target.WriteByte((byte)'\n');
            }

            TrailLines.ChainValueOf(line.Span).CopyTo(previousHash);
        }

        return true;
    }
}
