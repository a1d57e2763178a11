namespace Strongroom.Deployment.Clusters.KeyRules;

/// <summary>A violation of a rule, or a rule that could not be checked.</summary>
/// <param name="Scope">The id of the cluster or account.</param>
/// <param name="Key">The key. Null if the finding is about the cluster itself.</param>
/// <param name="Rule">The name of the demand in the file, for example <see cref="KeyRule.RotationName"/>.</param>
/// <param name="IsViolation">False if the facts for the check are unknown.</param>
/// <param name="Reason">A clause for people, for example "it is extractable".</param>
public sealed record RuleFinding(string Scope, KeyFacts? Key, string Rule, bool IsViolation, string Reason);
