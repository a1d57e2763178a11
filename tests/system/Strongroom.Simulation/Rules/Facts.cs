using System.Collections.Immutable;

namespace Strongroom.Simulation.Rules;

/// <summary>
/// What must be true at one moment: the possible states of each subject. A subject is a path such as <c>kms/keys/key3</c>. It has several possible states
/// after an act that was not acknowledged.
/// </summary>
internal sealed record Facts(ImmutableSortedDictionary<string, ImmutableHashSet<string>> States)
{
    /// <summary>The state of every subject that is not listed.</summary>
    public const string Absent = "absent";

    public static Facts None { get; } = new(ImmutableSortedDictionary.Create<string, ImmutableHashSet<string>>(StringComparer.Ordinal));

    public ImmutableHashSet<string> this[string subject] => States.GetValueOrDefault(subject, [Absent]);

    /// <summary>Returns the subjects directly below a path.</summary>
    public string[] In(string path) => [.. States.Keys.Where(subject => Path.GetDirectoryName(subject) == path)];

    /// <summary>If a subject is absent, so is everything below it.</summary>
    public Facts With(string subject, string state) =>
        new(state == Absent ? States.Remove(subject).RemoveRange(Below(subject)) : States.SetItem(subject, [state]));

    public Facts Allowing(string subject, string state) => new(States.SetItem(subject, this[subject].Add(state)));

    /// <summary>Allows the states of both.</summary>
    public Facts Or(Facts other) =>
        new(States.SetItems(States.Keys.Union(other.States.Keys).Select(subject => KeyValuePair.Create(subject, this[subject].Union(other[subject])))));

    /// <summary>Takes everything below a path from an earlier moment.</summary>
    public Facts BackTo(Facts earlier, string path) =>
        new(States.RemoveRange(Below(path)).AddRange(earlier.Below(path).Select(subject => KeyValuePair.Create(subject, earlier[subject]))));

    /// <summary>Whether a store must have changed between the two moments. Programs keep their messages themselves.</summary>
    public bool DiffersFrom(Facts other, string path) =>
        Below(path)
            .Union(other.Below(path))
            .Any(subject => !subject.Contains("/messages/", StringComparison.Ordinal) && !this[subject].Overlaps(other[subject]));

    private IEnumerable<string> Below(string path) => States.Keys.Where(subject => subject.StartsWith(path + "/", StringComparison.Ordinal));
}
