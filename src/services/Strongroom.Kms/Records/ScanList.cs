namespace Strongroom.Kms.Records;

/// <summary>Values by name, for searches that read all of them. Thread-safe.</summary>
/// <remarks>They come roughly in insertion (memory) order, several times faster than a walk by name.</remarks>
internal sealed class ScanList<T>
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, T> _values = new(StringComparer.Ordinal);

    public void Put(string name, T value)
    {
        lock (_lock)
        {
            _values[name] = value;
        }
    }

    public void Remove(string name)
    {
        lock (_lock)
        {
            _values.Remove(name);
        }
    }

    /// <summary>Returns a copy, so that a scan does not delay changes.</summary>
    public T[] Copy()
    {
        lock (_lock)
        {
            return [.. _values.Values];
        }
    }
}
