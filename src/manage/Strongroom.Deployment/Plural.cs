using System.Numerics;

namespace Strongroom.Deployment;

/// <summary>Writes a count with the words that agree with it, such as "1 record" and "2 records".</summary>
public static class Plural
{
    /// <param name="noun">The singular of a noun whose plural adds an s.</param>
    public static string Of<T>(T count, string noun)
        where T : INumberBase<T> => Of(count, noun, noun + "s");

    public static string Of<T>(T count, string singular, string plural)
        where T : INumberBase<T> => $"{count} {(count == T.One ? singular : plural)}";
}
