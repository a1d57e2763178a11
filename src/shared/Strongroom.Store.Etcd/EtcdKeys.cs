using System.Text;
using Google.Protobuf;

namespace Strongroom.Store.Etcd;

/// <summary>
/// The keys of one cluster in etcd:
/// <c>NAME/records/PATH</c> are its records.
/// <c>NAME/records</c> is written by every commit, so its revision is the revision of the newest commit. One read of it shows whether a watch has received
/// everything. (etcd's own progress notifications can't show this: before 3.4.25 they may arrive before earlier events, etcd-io/etcd#15220.)
/// <c>NAME/writers/…</c> are the places in the writers' queue.
/// </summary>
internal sealed class EtcdKeys(string name)
{
    private readonly string _records = $"{name}/records/";
    private readonly string _writers = $"{name}/writers/";

    /// <summary>Every commit writes this key. It sorts before all records, so one range contains this key and all records.</summary>
    public ByteString CommitMarker { get; } = ByteString.CopyFromUtf8($"{name}/records");

    /// <summary>The end of the range that begins with <see cref="CommitMarker"/>.</summary>
    public ByteString RecordsEnd { get; } = ByteString.CopyFromUtf8($"{name}/records0"); // '0' follows '/'

    public ByteString Writers => ByteString.CopyFromUtf8(_writers);

    public ByteString WritersEnd { get; } = ByteString.CopyFromUtf8($"{name}/writers0");

    public ByteString Record(string path) => ByteString.CopyFromUtf8(_records + path);

    /// <summary>Returns a key just after all records with this prefix. U+007F sorts after any path character.</summary>
    public ByteString PrefixEnd(string prefix) => Record(prefix + '\u007f');

    /// <summary>Returns the first possible key after a record.</summary>
    public ByteString KeyAfter(string path) => Record(path + '\0');

    public ByteString Writer(Guid place) => ByteString.CopyFromUtf8($"{_writers}{place:n}");

    public string PathOf(KeyValue record) => Encoding.UTF8.GetString(record.Key.Span[_records.Length..]);
}
