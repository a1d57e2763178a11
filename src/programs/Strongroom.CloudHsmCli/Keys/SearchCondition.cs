using Strongroom.CloudHsmCli.Attributes;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// Parses the conditions of `key find`. `not` has the highest precedence, then `and`, then `or`:
/// <c>label like 'web-*' and (key-type = rsa or curve in (secp256r1, secp384r1)) and not extractable and end-date &lt; 2027-01-01</c>.
/// A name without a comparison is true if the attribute is a flag that is set, or another attribute that is not empty.
/// </summary>
internal sealed class SearchCondition(IReadOnlyList<string> tokens)
{
    private const int MaxDepth = 32;

    private readonly QueryBuilder _query = new();
    private int _next;
    private int _depth;

    public static QueryBuilder Parse(string text)
    {
        var condition = new SearchCondition(ConditionTokens.Split(text));
        condition.ParseOr();
        return condition.Peek() is null ? condition._query : throw condition.Unexpected("and, or, or the end");
    }

    private void ParseOr()
    {
        Descend();
        ParseAnd();
        while (Take("or"))
        {
            ParseAnd();
            _query.Or();
        }

        _depth--;
    }

    private void ParseAnd()
    {
        ParseNot();
        while (Take("and"))
        {
            ParseNot();
            _query.And();
        }
    }

    private void ParseNot()
    {
        if (Take("not"))
        {
            Descend();
            ParseNot();
            _query.Not();
            _depth--;
        }
        else if (Take("("))
        {
            ParseOr();
            Need(")");
        }
        else
        {
            ParseComparison();
        }
    }

    private void Descend()
    {
        if (++_depth > MaxDepth)
        {
            throw new CommandRefusedException("The condition is nested too deeply");
        }
    }

    private void ParseComparison()
    {
        var attribute = AttributeList.Named(Word("the name of an attribute"));
        switch (Peek())
        {
            case "=" or "==":
                _next++;
                _query.Equal(attribute, Value());
                break;
            case "!=":
                _next++;
                _query.Equal(attribute, Value()).Not();
                break;
            case "<":
                _next++;
                _query.Below(RequireOrdered(attribute), Value());
                break;
            case ">":
                _next++;
                _query.Above(RequireOrdered(attribute), Value());
                break;
            case "<=": // present, and not above
                _next++;
                _query.Present(RequireOrdered(attribute)).Above(attribute, Value()).Not().And();
                break;
            case ">=": // present, and not below
                _next++;
                _query.Present(RequireOrdered(attribute)).Below(attribute, Value()).Not().And();
                break;
            case "like":
                _next++;
                _query.Like(RequireText(attribute), Value());
                break;
            case "in":
                _next++;
                ParseInList(attribute);
                break;
            default: // A name without an operator: a flag must be true, and any other attribute must be present.
                _ = attribute.Form == AttributeForm.Flag ? _query.Equal(attribute, "true") : _query.Present(attribute);
                break;
        }
    }

    private void ParseInList(KeyAttribute attribute)
    {
        Need("(");
        _query.Equal(attribute, Value());
        while (Take(","))
        {
            _query.Equal(attribute, Value()).Or();
        }

        Need(")");
    }

    private static KeyAttribute RequireOrdered(KeyAttribute attribute) =>
        attribute.Form is AttributeForm.Number or AttributeForm.Date
            ? attribute
            : throw new CommandRefusedException($"{attribute.Name} has no order. Only numbers and dates can be compared with < and >");

    private static KeyAttribute RequireText(KeyAttribute attribute) =>
        attribute.Form == AttributeForm.Text
            ? attribute
            : throw new CommandRefusedException($"{attribute.Name} is not text. Only label can be compared with like");

    private string? Peek() => _next < tokens.Count ? tokens[_next] : null;

    private bool Take(string token)
    {
        var taken = Peek() == token;
        _next += taken ? 1 : 0;
        return taken;
    }

    private void Need(string token)
    {
        if (!Take(token))
        {
            throw Unexpected(token);
        }
    }

    // Consumes a word or a quoted value. `expected` describes it for the error message.
    private string Word(string expected) =>
        Peek() is { } word && !ConditionTokens.IsSign(word) ? tokens[_next++].TrimStart(ConditionTokens.Quoted) : throw Unexpected(expected);

    private string Value() => Word("a value");

    private CommandRefusedException Unexpected(string wanted) =>
        new($"The condition has {Peek()?.TrimStart(ConditionTokens.Quoted) ?? "its end"} where {wanted} is expected");
}
