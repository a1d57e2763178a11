using System.Diagnostics.CodeAnalysis;

namespace Strongroom.Hsm.Outcomes;

/// <summary>The result of an operation that can be refused: success, or the cause of the refusal.</summary>
public readonly record struct Outcome
{
    private Outcome(Cause? cause) => Cause = cause;

    public static Outcome Ok => default;

    /// <summary>Why it was refused; null for success.</summary>
    public Cause? Cause { get; }

    [MemberNotNullWhen(false, nameof(Cause))]
    public bool IsOk => Cause is null;

    public Rv Rv => Cause?.Rv ?? Rv.Ok;

    public static implicit operator Outcome(Cause cause) => new(cause);

    public override string ToString() => IsOk ? "OK" : $"{Rv}: {Cause}";
}
