using System.Buffers;

namespace Strongroom.Trail;

/// <summary>Lets calls that end at the same time share one write to the log. Appending a few lines takes hardly longer than appending one.</summary>
public sealed class TrailQueue(TrailLog log)
{
    private readonly Lock _lock = new();

    // Guarded by the lock: the events that wait to be written, and memory for the next events.
    private Batch _waiting = new();
    private Batch? _spare;

    /// <summary>Appends an event, within the <see cref="EventLimits"/>. The kernel has the event when the task completes.</summary>
    /// <param name="json">A JSON object in one line. It is copied.</param>
    /// <exception cref="IOException">There is no space, or the file is gone. Then the call must fail.</exception>
    /// <param name="areOthersBusy">Whether other calls run, which could share the write.</param>
    public Task AppendAsync(ReadOnlySpan<byte> json, bool areOthersBusy)
    {
        json = log.Limits.Apply(json);
        if (json.IsEmpty)
        {
            return Task.CompletedTask;
        }

        if (!areOthersBusy)
        {
            log.Append(json, [json.Length]);
            return Task.CompletedTask;
        }

        Task written;
        lock (_lock)
        {
            written = _waiting.Add(json);
            if (_waiting.Lengths.Count > 1)
            {
                return written; // The batch's first event has already queued the write.
            }
        }

        // The write is queued after all work that already waits for a thread. Calls that end in that work join the write.
        ThreadPool.UnsafeQueueUserWorkItem(static queue => queue.WriteWaitingBatch(), this, preferLocal: false);
        return written;
    }

    private void WriteWaitingBatch()
    {
        Batch batch;
        lock (_lock)
        {
            batch = _waiting;
            _waiting = _spare ?? new Batch();
            _spare = null;
        }

        var written = batch.Written;
        try
        {
            log.Append(batch.Events.WrittenSpan, System.Runtime.InteropServices.CollectionsMarshal.AsSpan(batch.Lengths));
            written.SetResult();
        }
        catch (Exception failed)
        {
            written.SetException(failed);
        }

        batch.Clear();
        lock (_lock)
        {
            _spare = batch;
        }
    }

    private sealed class Batch
    {
        public ArrayBufferWriter<byte> Events { get; } = new(4096);

        public List<int> Lengths { get; } = [];

        public TaskCompletionSource Written { get; private set; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Add(ReadOnlySpan<byte> json)
        {
            Events.Write(json);
            Lengths.Add(json.Length);
            return Written.Task;
        }

        public void Clear()
        {
            Events.ResetWrittenCount();
            Lengths.Clear();
            Written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }
}
