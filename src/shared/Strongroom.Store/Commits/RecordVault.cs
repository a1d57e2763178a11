using Strongroom.Store.Sealing;

namespace Strongroom.Store.Commits;

/// <summary>Encrypts, decrypts and tags a cluster's records and heads. Thread-safe.</summary>
internal sealed class RecordVault : IDisposable
{
    private readonly ClusterKeys _keys;
    private readonly Sealer _records;
    private readonly Sealer _heads;
    private readonly RecordTags _tags;

    public RecordVault(ClusterKeys keys)
    {
        _keys = keys;
        _records = new(keys, "record");
        _heads = new(keys, "head");
        _tags = new(keys);
        keys.Dropped += _tags.WipeDropped;
    }

    public ulong CurrentEpoch => _keys.CurrentEpoch;

    /// <summary>Whether decryption failed because the key of an earlier epoch was destroyed.</summary>
    public bool IsOfDroppedEpoch(StoreDamagedException failed) => failed.InnerException is UnknownEpochException unknown && unknown.Epoch < _keys.CurrentEpoch;

    public (byte[] Sealed, ContentSum Tag) Seal(string path, ulong epoch, ulong sequence, ReadOnlySpan<byte> content)
    {
        var sealedBytes = _records.Seal(epoch, path, sequence, content);
        return (sealedBytes, _tags.Compute(path, sequence, epoch, sealedBytes));
    }

    /// <exception cref="StoreDamagedException">The record can't be decrypted. The message names it.</exception>
    public (OpenedRecord Opened, ContentSum Tag) Open(string path, ReadOnlyMemory<byte> sealedBytes)
    {
        using var contexts = new ReusedContexts();
        var (content, record, tag) = Open(path, sealedBytes, contexts);
        return (new(content.ToArray(), record.Version, record.Epoch), tag);
    }

    /// <summary>Opens one of many records. The content is valid until <paramref name="contexts"/> are used again.</summary>
    /// <exception cref="StoreDamagedException">The record can't be decrypted. The message names it.</exception>
    public (ReadOnlyMemory<byte> Content, SealedRecord Record, ContentSum Tag) Open(string path, ReadOnlyMemory<byte> sealedBytes, ReusedContexts contexts)
    {
        try
        {
            var record = SealedRecord.Parse(sealedBytes);
            var content = contexts.GetContentBuffer(record.Ciphertext.Length - Crypto.Aead.TagSize);
            _records.OpenInto(path, record, content.Span, contexts);
            return (content, record, _tags.Compute(path, record.Version, record.Epoch, sealedBytes.Span, contexts));
        }
        catch (Exception broken) when (broken is FormatException or UnknownEpochException)
        {
            throw new StoreDamagedException($"record '{path}'", broken.Message, broken);
        }
    }

    public byte[] SealHead(Head head) => _heads.Seal(head.Position.Epoch, Head.Path, head.Position.Sequence, head.Encode());

    /// <exception cref="StoreDamagedException">The head can't be decrypted.</exception>
    public VerifiedHead OpenHead(ReadOnlyMemory<byte> sealedBytes, Revision modified)
    {
        try
        {
            var opened = _heads.Open(Head.Path, sealedBytes);
            var head = Head.Parse(opened.Content);
            return head.Position == new HeadPosition(opened.Epoch, opened.Version)
                ? new(head, HeadHash.Of(sealedBytes.Span), modified)
                : throw new FormatException("it contains two different positions");
        }
        catch (Exception broken) when (broken is FormatException or UnknownEpochException)
        {
            throw new StoreDamagedException("the head", broken.Message, broken);
        }
    }

    public void Dispose()
    {
        _keys.Dropped -= _tags.WipeDropped;
        _records.Dispose();
        _heads.Dispose();
        _tags.Dispose();
    }
}
