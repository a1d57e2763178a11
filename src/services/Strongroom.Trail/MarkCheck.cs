using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;

namespace Strongroom.Trail;

/// <summary>Checks that the marks of a log form the chain that HSMs have signed. Each method throws <see cref="InvalidDataException"/> if they don't.</summary>
internal sealed class MarkCheck(string folder, TrailTrust trust)
{
    private bool _hasAnchor;
    private TrailMark? _unsigned;

    public SignedMark? Newest { get; private set; }

    public HashSet<string> Servers { get; } = [];

    /// <summary>Verifies that the next part's marks continue the signed chain.</summary>
    public void VerifyPart(TrailPart part, List<SignedMark> marks)
    {
        foreach (var (index, signed) in marks.Index())
        {
            var number = index + 1;
            var mark = signed.Mark;
            var previousHead = Newest?.Signature!.Head;
            var expectedLog = Newest?.Mark.Log ?? mark.Log;
            if (_unsigned is not null || mark.Part != part.Name || mark.Log != expectedLog)
            {
                throw new InvalidDataException($"{part.Marks}, mark {number}: it does not belong here, or the signature before it is missing");
            }

            Servers.Add(mark.Server);
            if (signed.Signature is null)
            {
                _unsigned = mark;
                _hasAnchor |= TrailLink.Next(previousHead?.Chain ?? default, mark.Hash()) == trust.Anchor?.Chain;
                continue;
            }

            var (signedPrevious, _, head) = signed.Signature;
            if (head.Hsm != mark.Log || head.Chain != TrailLink.Next(signedPrevious, mark.Hash()))
            {
                throw new InvalidDataException($"{part.Marks}, mark {number}: it is not the one that was signed");
            }

            // The chain of marks can break in two valid ways:
            // - It goes back, after admins have accepted an older copy of the cluster's store.
            // - It skips marks that an earlier branch of the log has, after the disk was rolled back.
            // Later signatures don't cover the marks before a break, so verify the signatures on both sides.
            if (previousHead is not null && signedPrevious != previousHead.Chain)
            {
                if (head.Sequence > previousHead.Sequence && !trust.EarlierEnds.Contains(signedPrevious))
                {
                    throw new InvalidDataException($"{part.Marks}, mark {number}: marks before it were removed");
                }

                RequireSignature(Newest!);
                RequireSignature(signed);
            }

            Newest = signed;
            _hasAnchor |= head.Chain == trust.Anchor?.Chain;
        }

        // The chain covers all earlier marks, so one signature for each part is enough.
        if (Newest?.Mark.Part == part.Name)
        {
            RequireSignature(Newest);
        }
    }

    /// <summary>Verifies that the marks include the newest one that the cluster knows.</summary>
    public void RequireAnchor()
    {
        if (trust.Anchor is { } anchor && !_hasAnchor && !trust.EarlierEnds.Contains(anchor.Chain))
        {
            var sequence = Newest?.Signature!.Head.Sequence; // null if the log has no signed mark
            var cause =
                sequence >= anchor.Sequence
                    ? "was rewritten: its marks are not those that the cluster knows"
                    : $"was shortened: the cluster knows {anchor.Sequence} marks, and it has {sequence ?? 0}";
            throw new InvalidDataException($"{folder} {cause}");
        }
    }

    private void RequireSignature(SignedMark signed)
    {
        var file = Path.Combine(folder, $"{signed.Signature!.Hsm}.crt");
        try
        {
            using var signer = X509Certificate2.CreateFromPem(File.ReadAllText(file));
            if (!signed.Signature.Head.IsSignedBy(signer) || !trust.Accepts(signer))
            {
                throw new InvalidDataException(
                    $"the marks of {Path.Combine(folder, signed.Mark.Part)} are not signed by an HSM under the cluster's root (give another root with --folder and --root)"
                );
            }
        }
        catch (Exception unusable) when (unusable is FileNotFoundException or CryptographicException)
        {
            throw new InvalidDataException($"{file} is missing, or is not a certificate", unusable);
        }
    }
}
