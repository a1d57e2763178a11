using System.Collections.Immutable;
using System.Text.Json;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Records;

/// <summary>
/// The deployment's records at one moment. Immutable: each change returns a new set, which shares the unchanged records. A record is parsed when it is
/// first used, and records of unknown kinds are kept.
/// </summary>
public sealed class RecordSet
{
    private static readonly ImmutableSortedDictionary<string, Value> NoRecords = ImmutableSortedDictionary.Create<string, Value>(StringComparer.Ordinal);

    // By folder, and then by name.
    private readonly Dictionary<string, ImmutableSortedDictionary<string, Value>> _folders;

    private RecordSet(Dictionary<string, ImmutableSortedDictionary<string, Value>> folders) => _folders = folders;

    public static RecordSet Empty { get; } = new([]);

    public IEnumerable<string> Folders => _folders.Where(folder => !folder.Value.IsEmpty).Select(folder => folder.Key);

    public T? Find<T>(RecordKind<T> kind, string name)
        where T : class => RecordsIn(kind.Folder).GetValueOrDefault(name)?.Parse(kind);

    /// <summary>Returns the records of a kind, ordered by name.</summary>
    public IEnumerable<T> All<T>(RecordKind<T> kind)
        where T : class => RecordsIn(kind.Folder).Values.Select(value => value.Parse(kind));

    /// <summary>A quick comparison by reference. True: the records of a kind are the same. False: they may differ.</summary>
    public bool HasSameRecords<T>(RecordKind<T> kind, RecordSet other)
        where T : class => RecordsIn(kind.Folder) == other.RecordsIn(kind.Folder);

    /// <summary>Adds a record, or replaces the record with the same name.</summary>
    public RecordSet With<T>(RecordKind<T> kind, T record)
        where T : class => WithFolder(kind.Folder, Put(RecordsIn(kind.Folder), kind, record));

    public RecordSet Without<T>(RecordKind<T> kind, Func<T, bool> shouldRemove)
        where T : class => WithFolder(kind.Folder, RecordsIn(kind.Folder).RemoveRange(All(kind).Where(shouldRemove).Select(kind.NameOf)));

    /// <summary>Replaces all records of a kind with the given ones.</summary>
    public RecordSet WithOnly<T>(RecordKind<T> kind, IReadOnlyCollection<T> records)
        where T : class
    {
        var obsoleteNames = RecordsIn(kind.Folder).Keys.Except(records.Select(kind.NameOf));
        var folder = RecordsIn(kind.Folder).RemoveRange(obsoleteNames);
        foreach (var record in records)
        {
            folder = Put(folder, kind, record);
        }

        return WithFolder(kind.Folder, folder);
    }

    public byte[]? ContentOf(string path) => path.Split('/', 2) is [var folder, var name] ? RecordsIn(folder).GetValueOrDefault(name)?.Content : null;

    internal IEnumerable<string> NamesIn(string folder) => RecordsIn(folder).Keys;

    public RecordSet Apply(IEnumerable<RecordWrite> writes)
    {
        var changed = this;
        foreach (var write in writes)
        {
            var parts = write.Path.Split('/', 2);
            var folder = parts[0];
            var name = parts[1];
            var records = changed.RecordsIn(folder);
            changed = changed.WithFolder(folder, write.Content is null ? records.Remove(name) : Put(records, name, new Value(write.Content)));
        }

        return changed;
    }

    /// <summary>Returns the writes that turn this set into another one.</summary>
    /// <remarks>Deletions come last, so that no record is deleted while another one still refers to it.</remarks>
    public RecordWrite[] WritesTo(RecordSet other)
    {
        var folders = _folders
            .Keys.Union(other._folders.Keys)
            .Where(folder => RecordsIn(folder) != other.RecordsIn(folder))
            .Order(StringComparer.Ordinal)
            .ToArray();
        var puts =
            from folder in folders
            from record in other.RecordsIn(folder)
            where !record.Value.IsSame(RecordsIn(folder).GetValueOrDefault(record.Key))
            select new RecordWrite($"{folder}/{record.Key}", record.Value.Content);
        var deletions =
            from folder in folders
            from name in RecordsIn(folder).Keys
            where !other.RecordsIn(folder).ContainsKey(name)
            select new RecordWrite($"{folder}/{name}", Content: null);
        return [.. puts, .. deletions];
    }

    private static ImmutableSortedDictionary<string, Value> Put<T>(ImmutableSortedDictionary<string, Value> folder, RecordKind<T> kind, T record)
        where T : class
    {
        var name = kind.NameOf(record);
        var isAlreadyStored = ReferenceEquals(folder.GetValueOrDefault(name)?.Parsed, record);
        return isAlreadyStored ? folder : Put(folder, name, new Value(JsonSerializer.SerializeToUtf8Bytes(record, kind.Type)) { Parsed = record });
    }

    private static ImmutableSortedDictionary<string, Value> Put(ImmutableSortedDictionary<string, Value> folder, string name, Value value) =>
        value.IsSame(folder.GetValueOrDefault(name)) ? folder : folder.SetItem(name, value);

    private ImmutableSortedDictionary<string, Value> RecordsIn(string folder) => _folders.GetValueOrDefault(folder, NoRecords);

    private RecordSet WithFolder(string folder, ImmutableSortedDictionary<string, Value> records) =>
        records == RecordsIn(folder) ? this : new RecordSet(new(_folders) { [folder] = records });

    private sealed class Value(byte[] content)
    {
        public byte[] Content => content;

        // If two threads parse the content at the same time, both results are right.
        public object? Parsed { get; set; }

        public bool IsSame(Value? other) => other == this || (other is not null && content.AsSpan().SequenceEqual(other.Content));

        public T Parse<T>(RecordKind<T> kind)
            where T : class
        {
            try
            {
                if (Parsed is not T parsed)
                {
                    parsed = JsonSerializer.Deserialize(content, kind.Type) ?? throw new JsonException("It is empty.");
                    Parsed = parsed;
                }

                return parsed;
            }
            catch (JsonException broken)
            {
                throw new IdentityException($"One of the records in {kind.Folder} can't be read: {broken.Message}", broken);
            }
        }
    }
}
