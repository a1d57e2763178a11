namespace Strongroom.Kms.Records;

/// <summary>
/// Values by name, for searches that must look at all of them. They are returned roughly in the order in which they were added. That is also
/// their order in memory, so a scan is several times faster than a walk by name. Several threads can use this object at the same time.
/// </summary>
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
