namespace Strongroom.HsmHost.Protocol;

/// <summary>Converts outcomes of the module to replies.</summary>
internal static class OutcomeMapping
{
    /// <summary>Returns the reply if the outcome is a success, otherwise the same refusal.</summary>
    public static Outcome<TReply> With<TReply>(this Outcome outcome, TReply reply) => outcome.IsOk ? reply : outcome.Cause;

    /// <summary>Converts the value of a success. A refusal stays the same.</summary>
    public static Outcome<TReply> Map<T, TReply>(this Outcome<T> outcome, Func<T, TReply> convert) => outcome.IsOk ? convert(outcome.Value) : outcome.Cause;
}
