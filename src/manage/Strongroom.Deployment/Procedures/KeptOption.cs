namespace Strongroom.Deployment.Procedures;

/// <summary>An option with a value that a repeated command must not lose. <see cref="RepeatedOptions"/> has the rule.</summary>
/// <param name="IsApplied">Whether a step has stored its effect, so that later steps don't need the option.</param>
public sealed record KeptOption(string Name, Func<bool> IsApplied)
{
    private static readonly string[] HsmDetails =
    [
        "--share-set",
        "--tpm",
        "--pcrs",
        "--external-key",
        "--external-key-env",
        "--fips-module",
        "--fips-config",
        "--fips-certificate",
    ];

    /// <summary>True if no value turns the option off. After an error, leaving it out is then the only correction.</summary>
    public bool MayBeDropped { get; init; }

    internal static KeptOption[] ForNames(Func<bool> isApplied, params string[] names) => Array.ConvertAll(names, name => new KeptOption(name, isApplied));

    internal static KeptOption[] OfNewHsm(Func<bool> exists) =>
        [.. ForNames(exists, "--zone", "--root-of-trust"), .. HsmDetails.Select(name => new KeptOption(name, exists) { MayBeDropped = true })];
}
