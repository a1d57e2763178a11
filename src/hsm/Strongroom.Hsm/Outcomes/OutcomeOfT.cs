using System.Diagnostics.CodeAnalysis;

namespace Strongroom.Hsm.Outcomes;

/// <summary>The result of an operation that can be refused: a value, or the cause of the refusal.</summary>
public readonly record struct Outcome<T>
{
    private readonly T _value;

    private Outcome(T value, Cause? cause)
    {
        _value = value;
        Cause = cause;
    }

    /// <summary>Why it was refused; null if there is a value.</summary>
    public Cause? Cause { get; }

    [MemberNotNullWhen(false, nameof(Cause))]
    public bool IsOk => Cause is null;

    public Rv Rv => Cause?.Rv ?? Rv.Ok;

    /// <summary>The value. Reading it after a refusal is a bug.</summary>
    /// <exception cref="InvalidOperationException">The operation was refused.</exception>
    public T Value => Cause is null ? _value : throw new InvalidOperationException($"There is no value: {Cause}");

    public static implicit operator Outcome<T>(T value) => new(value, cause: null);

    public static implicit operator Outcome<T>(Cause cause) => new(default!, cause);

    /// <summary>Calls the next function with the value. After a refusal it is not called, and the refusal is returned.</summary>
    public Outcome<TNext> Then<TNext>(Func<T, Outcome<TNext>> next) => Cause is null ? next(_value) : Cause;

    public Outcome WithoutValue() => Cause is null ? Outcome.Ok : Cause;

    public override string ToString() => IsOk ? "OK" : $"{Rv}: {Cause}";
}
