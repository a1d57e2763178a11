using System.Collections.Concurrent;
using System.Diagnostics;

namespace Strongroom.Store;

/// <summary>Named points at which tests inject failures. Release builds omit calls of <see cref="Point"/>.</summary>
public static class Fault
{
    private static readonly ConcurrentDictionary<string, Action> Armed = new(StringComparer.Ordinal);

    [Conditional("DEBUG")]
    public static void Point(string name)
    {
        if (!Armed.IsEmpty && Armed.TryGetValue(name, out var action))
        {
            action();
        }
    }

    /// <summary>Runs the action each time the point is reached, until the result is disposed.</summary>
    public static IDisposable Arm(string name, Action action)
    {
        Armed[name] = action;
        return new Disarm(name);
    }

    private sealed class Disarm(string name) : IDisposable
    {
        public void Dispose() => Armed.TryRemove(name, out _);
    }
}
