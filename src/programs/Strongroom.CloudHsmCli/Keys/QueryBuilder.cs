using Strongroom.CloudHsmCli.Attributes;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>Builds a search for keys as steps in reverse Polish notation, which is the format of the HSM.</summary>
internal sealed class QueryBuilder
{
    private readonly List<WireQueryTerm> _steps = [];

    public WireQueryTerm[] ToArray() => [.. _steps];

    /// <summary>Matches keys whose attribute has this value. The text has the form that `key list` prints.</summary>
    public QueryBuilder Equal(KeyAttribute attribute, string text)
    {
        var choices = AttributeValue.EncodeAlternatives(attribute, text);
        Compare(QueryOperator.Equal, attribute, choices[0]);
        foreach (var choice in choices.Skip(1))
        {
            Compare(QueryOperator.Equal, attribute, choice).Or();
        }

        // `key list` prints a default for a flag that a key lacks. A search for that default must find the key too.
        var wantsTrue = choices[0] is [not 0];
        var matchesAbsent = attribute.Form == AttributeForm.Flag && wantsTrue == KeyView.ValueOfAbsentFlag(attribute);
        return matchesAbsent ? Present(attribute).Not().Or() : this;
    }

    /// <summary>Matches keys whose attribute matches a pattern with * and ?.</summary>
    public QueryBuilder Like(KeyAttribute attribute, string pattern) => Compare(QueryOperator.Like, attribute, System.Text.Encoding.UTF8.GetBytes(pattern));

    public QueryBuilder Below(KeyAttribute attribute, string text) =>
        Compare(QueryOperator.Below, attribute, AttributeValue.EncodeAlternatives(attribute, text)[0]);

    public QueryBuilder Above(KeyAttribute attribute, string text) =>
        Compare(QueryOperator.Above, attribute, AttributeValue.EncodeAlternatives(attribute, text)[0]);

    /// <summary>Matches keys that have the attribute with a value that is not empty.</summary>
    public QueryBuilder Present(KeyAttribute attribute) => Compare(QueryOperator.Present, attribute, value: null);

    public QueryBuilder And() => AddLogicalOperator(QueryOperator.And);

    public QueryBuilder Or() => AddLogicalOperator(QueryOperator.Or);

    public QueryBuilder Not() => AddLogicalOperator(QueryOperator.Not);

    private QueryBuilder Compare(QueryOperator comparison, KeyAttribute attribute, byte[]? value)
    {
        // Without the cast, a null array would convert to an empty value instead of none.
        _steps.Add(new WireQueryTerm((ulong)comparison, attribute.Type, value is null ? (ReadOnlyMemory<byte>?)null : value));
        return this;
    }

    private QueryBuilder AddLogicalOperator(QueryOperator join)
    {
        _steps.Add(new WireQueryTerm((ulong)join, Type: null, Value: null));
        return this;
    }
}
