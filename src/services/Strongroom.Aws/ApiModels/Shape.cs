using System.Text.RegularExpressions;

namespace Strongroom.Aws.ApiModels;

/// <summary>The type of a value in a service model, with its limits.</summary>
public sealed class Shape(string name, ShapeKind kind)
{
    public string Name => name;

    public ShapeKind Kind => kind;

    /// <summary>Members of a structure, by their names in JSON.</summary>
    public IReadOnlyDictionary<string, Shape> Members { get; internal set; } = new Dictionary<string, Shape>();

    public IReadOnlyList<string> Required { get; internal init; } = [];

    /// <summary>Type of a map's keys. Null for all other kinds.</summary>
    public Shape? Key { get; internal set; }

    /// <summary>Type of a list's items or a map's values. Null for all other kinds.</summary>
    public Shape? Item { get; internal set; }

    /// <summary>Minimum value of a number, or minimum length in characters, bytes or items.</summary>
    public long? Min { get; internal init; }

    /// <summary>Maximum value of a number, or maximum length in characters, bytes or items.</summary>
    public long? Max { get; internal init; }

    /// <summary>Regular expression that the whole string must match.</summary>
    public string? Pattern { get; internal init; }

    /// <summary>The allowed values of a string. Empty if every value is allowed.</summary>
    public IReadOnlyList<string> Values { get; internal init; } = [];

    /// <summary>Whether values must not appear in messages or logs.</summary>
    public bool IsSensitive { get; internal init; }

    /// <summary>Whether an error is the service's own fault. It then has HTTP status 500 instead of 400.</summary>
    public bool IsFault { get; internal init; }

    /// <summary><see cref="Pattern"/>, compiled to match whole strings. Its run time is linear in the string's length.</summary>
    /// <remarks>It is built at its first use, because building all patterns would delay the start of each server.</remarks>
    internal Lazy<Regex>? WholePattern { get; init; }
}
