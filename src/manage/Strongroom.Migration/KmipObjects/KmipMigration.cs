using Strongroom.Aws;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kmip;
using Strongroom.Kmip.Keys;
using Strongroom.Kmip.Objects;
using static Strongroom.Kmip.KmipTag;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Migration.KmipObjects;

/// <summary>Copies objects with Get and Import. Then it fetches each copy as a database would, and compares it with the original.</summary>
public sealed class KmipMigration
{
    private const int PageSize = 1000;

    // The beginnings of attributes that only repeat a part of the object.
    private static readonly string[] DerivedNamePrefixes =
    [
        "Certificate ",
        "X.509 ",
        "Digital Signature Algorithm",
        "Random Number Generator",
        "Key Value Present",
    ];

    private readonly KmipConnection _source;
    private readonly KmipConnection _target;
    private readonly MigrationReport _report;

    private KmipMigration(KmipConnection source, KmipConnection target, MigrationReport report)
    {
        _source = source;
        _target = target;
        _report = report;
    }

    public static async Task RunAsync(KmipAddress from, KmipAddress to, MigrationReport report, CancellationToken cancel)
    {
        using var source = new KmipConnection(from, cancel);
        using var target = new KmipConnection(to, cancel);
        await source.NegotiateAsync();
        var migration = new KmipMigration(source, target, report);
        var listed = await migration.ListAsync();
        var ordered = await migration.SortForMoveAsync(listed);
        foreach (var id in report.Track(ordered))
        {
            await migration.MoveAsync(Ttlv.Of(UniqueIdentifier, id));
        }
    }

    // Also returns the names of the attributes that Strongroom does not have.
    private static async Task<(AttributeSet Known, List<string> Unknown)> ReadAttributesAsync(KmipConnection server, Ttlv id, KmipBatch secrets)
    {
        var known = new AttributeSet();
        var unknown = new List<string>();
        foreach (var item in (await server.CallAsync(secrets, Operation.GetAttributes, id)).All(KmipTag.Attribute))
        {
            try
            {
                known.Add(item);
            }
            catch (AwsException)
            {
                unknown.Add(item.Require(AttributeName, type: null).Text);
            }
        }

        // Drop the attributes that a server derives from a certificate. Many servers refuse them in Import.
        known.Remove(attribute => attribute.IsOfCertificate);
        unknown.RemoveAll(name => Array.Exists(DerivedNamePrefixes, start => name.StartsWith(start, StringComparison.Ordinal)));
        return (known, unknown);
    }

    // Returns only the byte strings, because servers describe the same key with different optional fields.
    private static IEnumerable<ReadOnlyMemory<byte>> BytesIn(Ttlv item) => item.Bytes.IsEmpty ? item.Items.SelectMany(BytesIn) : [item.Bytes];

    private static bool HasSameBytes(Ttlv original, Ttlv copy)
    {
        var byContent = EqualityComparer<ReadOnlyMemory<byte>>.Create((left, right) => left.Span.SequenceEqual(right.Span));
        return BytesIn(original).SequenceEqual(BytesIn(copy), byContent);
    }

    // Lists the source's ids. Only an empty page ends the list, because a server can return short pages.
    private async Task<List<string>> ListAsync()
    {
        var ids = new List<string>();
        var distinctIds = new HashSet<string>();
        var hasPages = _source.Version >= 13; // Offset Items exists since KMIP 1.3.
        try
        {
            var offset = 0;
            while (true)
            {
                using var buffers = new KmipBatch();
                Ttlv?[] paging = hasPages ? [Ttlv.Of(MaximumItems, PageSize), Ttlv.Of(OffsetItems, offset)] : [];
                var page = (await _source.CallAsync(buffers, Operation.Locate, paging)).All(UniqueIdentifier);
                ids.AddRange(page.Select(id => id.Text).Where(distinctIds.Add));
                if (page is [] || !hasPages)
                {
                    return ids;
                }

                offset += page.Length;
                var hasRepeatedIds = ids.Count < offset;
                if (hasRepeatedIds)
                {
                    throw Refusals.Invalid("Its list has changed meanwhile, or it ignores Offset Items.");
                }
            }
        }
        catch (AwsException refusal)
        {
            throw new RefusalException($"The objects of the source can't be listed. {Printable.Text(refusal.Message)}", inner: refusal);
        }
    }

    // Reverses the source's list (newest first), so that Locate later returns the same order in the target.
    // If several objects share a name, the newest is moved before all others, because it must get the name.
    private async Task<List<string>> SortForMoveAsync(List<string> listed)
    {
        List<(string Id, string Name)> names = [];
        foreach (var id in listed)
        {
            using var buffers = new KmipBatch();
            try
            {
                var (attributes, _) = await ReadAttributesAsync(_source, Ttlv.Of(UniqueIdentifier, id), buffers);
                names.AddRange(attributes.Names.Select(name => (id, name)));
            }
            catch (AwsException)
            {
                // MoveAsync reports the cause.
            }
        }

        var namesakes = names.GroupBy(entry => entry.Name, entry => entry.Id).Where(ids => ids.Count() > 1);
        var newestOfEachName = namesakes.Select(ids => ids.First());
        var oldestFirst = Enumerable.Reverse(listed);
        return [.. newestOfEachName.Reverse().Union(oldestFirst)];
    }

    private async Task MoveAsync(Ttlv id)
    {
        using var secrets = new KmipBatch();
        var kind = "object";
        var name = id.Text;
        try
        {
            var (attributes, unknown) = await ReadAttributesAsync(_source, id, secrets);
            if (attributes[State]?.Choice<ObjectState>() >= ObjectState.Destroyed)
            {
                return;
            }

            name += attributes.Names is [] ? "" : $" ({string.Join(", ", attributes.Names)})";
            var original = await _source.CallAsync(secrets, Operation.Get, id);
            attributes.Set(original.Require(KmipTag.ObjectType, type: null));
            kind = $"{attributes.Type}";
            var result = await CopyAsync(id, attributes, ObjectContent.RequireInPayload(original, attributes.Type), secrets);
            if (unknown is not [])
            {
                var detail = $"{result.Detail}; without the attributes {string.Join(", ", unknown)}";
                result = result with { Detail = detail, NeedsOriginal = true };
            }

            _report.Add(kind, name, result);
        }
        catch (AwsException refusal)
        {
            var mustStay = refusal.Code is nameof(Reason.Sensitive) or nameof(Reason.NotExtractable);
            _report.Add(kind, name, mustStay ? MoveResult.Stays(refusal.Message) : MoveResult.Failed(refusal.Message));
        }
    }

    private async Task<Ttlv[]> FindInTargetAsync(KmipAttribute attribute, KmipBatch secrets) =>
        (await _target.CallAsync(secrets, Operation.Locate, attribute.Write(_target.Version))).All(UniqueIdentifier);

    private async Task<MoveResult> CopyAsync(Ttlv id, AttributeSet attributes, Ttlv content, KmipBatch secrets)
    {
        var isNew = await FindInTargetAsync(KmipAttribute.Read(id), secrets) is [];
        if (isNew && _report.IsDryRun)
        {
            foreach (var name in attributes.All.Where(attribute => attribute.Value.Tag == Name))
            {
                if (await FindInTargetAsync(name, secrets) is [var owner, ..])
                {
                    return new(MoveOutcome.Moved, $"the target may refuse it, because {owner.Text} has the same name there", NeedsOriginal: true);
                }
            }

            return new(MoveOutcome.Moved, "keeps its identifier");
        }

        if (isNew)
        {
            var wrapping = ObjectContent.IsWrapped(content) ? Ttlv.Of(KeyWrapType, WrapType.AsRegistered) : null;
            var written = attributes.All.Select(attribute => attribute.Write(_target.Version));
            await _target.CallAsync(secrets, Operation.Import, [id, wrapping, .. written, content]);
        }

        var fetched = await _target.CallAsync(secrets, Operation.Get, id);
        if (fetched.Find(content.Tag, type: null) is not { } copy || !HasSameBytes(content, copy))
        {
            return MoveResult.Failed("the target has another object with this identifier");
        }

        return await CompareAttributesAsync(id, attributes, isNew ? MoveOutcome.Moved : MoveOutcome.Present, secrets);
    }

    private async Task<MoveResult> CompareAttributesAsync(Ttlv id, AttributeSet attributes, MoveOutcome outcome, KmipBatch secrets)
    {
        var (copyAttributes, _) = await ReadAttributesAsync(_target, id, secrets);
        if (!copyAttributes.Names.ToHashSet().SetEquals(attributes.Names))
        {
            return MoveResult.Failed("the copy has other names, so a search by name would find another key. Correct them with `strongroom kmip object rename`");
        }

        // Skip Fresh, which Get changes, and the attributes that Get Attributes returns only when asked by name.
        var compared = attributes.All.Where(attribute =>
            attribute.Value.Tag == State || !(attribute.IsSetByServer || attribute.Value.Tag is Fresh or Sensitive or Extractable or OriginalCreationDate)
        );
        var copiesByName = copyAttributes.All.ToLookup(copy => copy.Name, copy => copy.Value);
        var notInCopy = compared.Where(original => !copiesByName[original.Name].Any(copy => copy.Includes(original.Value)));
        string[] differing = [.. notInCopy.Select(attribute => attribute.Name).Distinct()];
        return differing is []
            ? new(outcome, "same identifier, bytes and attributes")
            : new(outcome, $"same bytes, but these attributes differ: {string.Join(", ", differing)}", NeedsOriginal: true);
    }
}
