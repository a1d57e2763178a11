using System.Collections.Concurrent;
using System.Text;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;

namespace Strongroom.Store.Tests;

/// <summary>Receives the store's records and keeps their texts.</summary>
internal sealed class TestRecords : IRecordConsumer
{
    public ConcurrentDictionary<string, string> Texts { get; } = new(StringComparer.Ordinal);

    /// <summary>The head position of each call of Apply.</summary>
    public ConcurrentQueue<HeadPosition> Applied { get; } = new();

    /// <summary>Called with the position of a commit after its records have been received, while the store is still applying it.</summary>
    public Action<HeadPosition>? WhileApplying { get; set; }

    public object? Prepare(string path, ReadOnlyMemory<byte> content) => Encoding.UTF8.GetString(content.Span);

    public void Apply(IReadOnlyList<RecordChange> changes, HeadPosition position)
    {
        foreach (var change in changes)
        {
            if (change.Content is null)
            {
                Texts.TryRemove(change.Path, out _);
            }
            else
            {
                Texts[change.Path] = (string)change.Prepared!;
            }
        }
        Applied.Enqueue(position);
        WhileApplying?.Invoke(position);
    }
}
