using Strongroom.Files;

namespace Strongroom.Aws.Policies;

/// <summary>A condition of a statement: one condition key with its operator and values.</summary>
internal sealed class Condition
{
    private const string IfExists = "IfExists";
    private readonly ConditionOperator? _operator; // null for the operator Null, which checks whether the key has a value
    private readonly Quantifier _quantifier;
    private readonly bool _holdsWithoutValue;
    private readonly bool _isNamedByClient;
    private readonly bool _isPositiveTextMatch;
    private readonly (string Name, string Key, string[] Wanted) _given;

    // The same condition without normalising; null if that changes none of its texts.
    private readonly Condition? _asWritten;

    private enum Quantifier
    {
        OneValue,
        AnyValue,
        AllValues,
    }

    /// <exception cref="PolicyException">The operator, the key or a value is not supported.</exception>
    public Condition(string name, string key, string[] wanted)
        : this(name, key, wanted, TypedText.Normalize)
    {
        var isNormalized = wanted.Append(key).All(text => TypedText.Normalize(text) == text);
        _asWritten = isNormalized ? null : new Condition(name, key, wanted, normalize: text => text);
    }

    private Condition(string name, string key, string[] wanted, Converter<string, string> normalize)
    {
        Key = normalize(key);
        var normalized = Array.ConvertAll(wanted, normalize);
        _isNamedByClient = ConditionKeys.IsNamedByClient(key);
        Wanted = _isNamedByClient ? normalized : Array.ConvertAll(normalized, Partitions.ToStoredIfGlobal);
        _given = (name, key, wanted);

        // The name has the form [Quantifier:]Comparison[IfExists].
        var comparison = name;
        if (comparison.Split(':', 2) is [var quantifier, var quantified])
        {
            _quantifier = quantifier switch
            {
                "ForAnyValue" => Quantifier.AnyValue,
                "ForAllValues" => Quantifier.AllValues,
                _ => throw new PolicyException($"{name} is not a condition operator."),
            };
            comparison = quantified;
        }

        _holdsWithoutValue = comparison.EndsWith(IfExists, StringComparison.Ordinal);
        comparison = _holdsWithoutValue ? comparison[..^IfExists.Length] : comparison;
        Comparison = comparison;
        _isPositiveTextMatch = comparison is "StringEquals" or "StringEqualsIgnoreCase" or "StringLike" or "ArnEquals" or "ArnLike";
        var isNullOperator = comparison == "Null" && !_holdsWithoutValue; // NullIfExists is refused as unknown.
        if (!isNullOperator)
        {
            _operator = ConditionOperator.Find(comparison) ?? throw new PolicyException($"{name} is not a condition operator.");
        }

        if (!ConditionKeys.IsKnown(key))
        {
            throw new PolicyException($"The condition key {key} is not supported. Supported keys: {ConditionKeys.SupportedKeysText}.");
        }

        ConditionKeys.RequireKnownVariables(wanted);
        if (Array.Find(wanted, value => !IsValidOperand(value)) is { } wrong)
        {
            throw new PolicyException($"{name} of {key} can't be compared with '{wrong}'.");
        }
    }

    public string Key { get; }

    /// <summary>The operator's name without a quantifier and IfExists.</summary>
    public string Comparison { get; }

    public string[] Wanted { get; }

    public bool IsNegated => _operator is { IsNegated: true };

    private bool IsPlainNegation => IsNegated && _quantifier == Quantifier.OneValue;

    /// <summary>The request's value must match one of these. Empty for negated operators, and for those that don't compare texts.</summary>
    public string[] RequiredPatterns => _isPositiveTextMatch ? Wanted : [];

    /// <summary>The condition as a part of a sentence.</summary>
    public string Words => ConditionWords.Describe(_given.Name, _given.Key, _given.Wanted);

    /// <summary>Whether the condition is false for every request that has no value for its key.</summary>
    public bool NeedsValue => !Holds(new Dictionary<string, string[]>(), isDenial: false);

    /// <summary>Whether AWS KMS refuses the condition, because it seems to require an entry or a tag, but holds without it.</summary>
    public bool IsOverlyPermissive => _quantifier == Quantifier.AllValues && IsContextOrTagKey;

    private bool IsContextOrTagKey =>
        Key.StartsWith("kms:EncryptionContext:", StringComparison.OrdinalIgnoreCase) || Key.StartsWith("aws:RequestTag/", StringComparison.OrdinalIgnoreCase);

    public bool HasVariables => Array.Exists(Wanted, Wildcards.HasVariables);

    /// <summary>The condition's key, and the keys in its variables.</summary>
    public IEnumerable<string> Keys => Wanted.SelectMany(Wildcards.VariablesOf).Prepend(Key);

    /// <summary>Whether the condition is certainly false for the callers of all other accounts.</summary>
    public bool AdmitsOnly(string account) =>
        _isPositiveTextMatch
        && Key.ToUpperInvariant() switch
        {
            "KMS:CALLERACCOUNT" or "AWS:PRINCIPALACCOUNT" => Array.TrueForAll(Wanted, wanted => wanted == account),
            "AWS:PRINCIPALARN" => Array.TrueForAll(Wanted, wanted => wanted.StartsWith($"arn:aws:iam::{account}:", StringComparison.Ordinal)),
            _ => false,
        };

    /// <summary>Says why this condition makes an Allow stricter since release 0.10.</summary>
    /// <returns>Null if the condition needs no review.</returns>
    public string? DescribeNarrowing()
    {
        if (IsPlainNegation && ConditionKeys.CanBeList(Key))
        {
            return $"it no longer applies if only some values of {Key} are excluded. Write ForAllValues:{_given.Name} to confirm that";
        }

        // Since 0.10, an Allow matches only the Unicode form in which it is written. That is harmless for the usual
        // form, NFC. Encryption contexts were always compared exactly.
        var wasExact = Key.StartsWith("kms:EncryptionContext", StringComparison.OrdinalIgnoreCase);
        var isComposed = _asWritten is null;
        return wasExact || isComposed || IsNegated
            ? null
            : $"its condition on {Key} matches only the unusual Unicode form in which it is written. Write it in the composed form (NFC)";
    }

    /// <summary>
    /// Evaluates the condition. Unicode forms that look the same can name different things, such as two Git branches.
    /// So a Deny or an exclusion applies to all forms, but an Allow only to the form in which it is written.
    /// </summary>
    public bool Holds(PolicyRequest request, bool isDenial)
    {
        if (isDenial)
        {
            return Holds(request.ContextOfDenials, isDenial: true);
        }

        if (!Holds(request.Context, isDenial: false))
        {
            return false;
        }

        // That compared normalised texts. An Allow must also hold for the original texts, if they are different.
        var asWritten = _asWritten ?? this;
        var hasOneForm = _asWritten is null && request.Context == request.ExactContext;
        return hasOneForm || asWritten.Holds(request.ExactContext, isDenial: false);
    }

    /// <summary>Whether the condition of a Deny holds if its key has these values.</summary>
    public bool HoldsFor(string[] values) => Holds(new Dictionary<string, string[]> { [Key] = values }, isDenial: true);

    // The operator Null takes true or false. A value with a variable can't be checked before it is expanded.
    private bool IsValidOperand(string wanted)
    {
        var hasVariable = wanted.Contains("${", StringComparison.Ordinal);
        return _operator is null ? bool.TryParse(wanted, out _) : (hasVariable || _operator.Takes(wanted));
    }

    private bool Holds(IReadOnlyDictionary<string, string[]> context, bool isDenial)
    {
        var values = context.GetValueOrDefault(Key) ?? [];
        if (_operator is null)
        {
            // The operator Null: "true" asks for a missing key, and "false" for a present one.
            var isMissing = values.Length == 0 || values == ConditionKeys.OmittedFalse;
            return Wanted.Any(wanted => bool.Parse(wanted) == isMissing);
        }

        if (isDenial && Array.Exists(Wanted, wanted => Wildcards.IsAmbiguous(wanted, context)))
        {
            return true; // A variable has several values. In doubt, a Deny applies.
        }

        // AWS's rule: if the key has no value, ForAllValues and negated operators are true, and all others are false.
        if (values.Length == 0)
        {
            return _holdsWithoutValue || _quantifier == Quantifier.AllValues || IsPlainNegation;
        }

        return MustAllValuesPass(isDenial) ? values.All(value => Accepts(value, context)) : values.Any(value => Accepts(value, context));
    }

    // Whether all of the request's values must pass the comparison, or only one.
    private bool MustAllValuesPass(bool isDenial)
    {
        // A client could add a harmless value to hide a forbidden one: under a name that differs only in case, or in a
        // list under an operator such as StringNotEquals. Then a Deny needs only one value, and an Allow needs all.
        var canHideValue = _isNamedByClient || IsPlainNegation;
        return canHideValue ? !isDenial : _quantifier == Quantifier.AllValues;
    }

    private bool Accepts(string value, IReadOnlyDictionary<string, string[]> context)
    {
        var matches = Matches(value, context) || MatchesAsStored(value, context);
        return IsNegated ? !matches : matches;
    }

    // Policies of earlier releases name the partition aws in every region, so an ARN also matches in that form.
    private bool MatchesAsStored(string value, IReadOnlyDictionary<string, string[]> context)
    {
        var stored = _isNamedByClient ? value : Partitions.ToStored(value);
        return stored != value && Matches(stored, context);
    }

    private bool Matches(string value, IReadOnlyDictionary<string, string[]> context) =>
        Array.Exists(Wanted, wanted => _operator!.Matches(value, wanted, context));
}
