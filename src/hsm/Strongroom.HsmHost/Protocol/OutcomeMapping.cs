namespace Strongroom.HsmHost.Protocol;

/// <summary>Converts outcomes of the module to replies. A refusal is passed on unchanged.</summary>
internal static class OutcomeMapping
{
    public static Outcome<TReply> With<TReply>(this Outcome outcome, TReply reply) => outcome.IsOk ? reply : outcome.Cause;

    public static Outcome<TReply> Map<T, TReply>(this Outcome<T> outcome, Func<T, TReply> convert) => outcome.IsOk ? convert(outcome.Value) : outcome.Cause;
}
