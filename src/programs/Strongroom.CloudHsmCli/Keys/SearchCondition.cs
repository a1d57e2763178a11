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
        condition.Or();
        return condition.Peek() is null ? condition._query : throw condition.Unexpected("and, or, or the end");
    }

    private void Or()
    {
        Descend();
        And();
        while (Take("or"))
        {
            And();
            _query.Or();
        }

        _depth--;
    }

    private void And()
    {
        Not();
        while (Take("and"))
        {
            Not();
            _query.And();
        }
    }

    private void Not()
    {
        if (Take("not"))
        {
            Descend();
            Not();
            _query.Not();
            _depth--;
        }
        else if (Take("("))
        {
            Or();
            Need(")");
        }
        else
        {
            Comparison();
        }
    }

    private void Descend()
    {
        if (++_depth > MaxDepth)
        {
            throw new CommandRefusedException("The condition is nested too deeply");
        }
    }

    private void Comparison()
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
                _query.Below(Ordered(attribute), Value());
                break;
            case ">":
                _next++;
                _query.Above(Ordered(attribute), Value());
                break;
            case "<=":
                _next++;
                _query.Present(Ordered(attribute)).Above(attribute, Value()).Not().And();
                break;
            case ">=":
                _next++;
                _query.Present(Ordered(attribute)).Below(attribute, Value()).Not().And();
                break;
            case "like":
                _next++;
                _query.Like(Textual(attribute), Value());
                break;
            case "in":
                _next++;
                In(attribute);
                break;
            default:
                _ = attribute.Form == AttributeForm.Flag ? _query.Equal(attribute, "true") : _query.Present(attribute);
                break;
        }
    }

    private void In(KeyAttribute attribute)
    {
        Need("(");
        _query.Equal(attribute, Value());
        while (Take(","))
        {
            _query.Equal(attribute, Value()).Or();
        }

        Need(")");
    }

    private static KeyAttribute Ordered(KeyAttribute attribute) =>
        attribute.Form is AttributeForm.Number or AttributeForm.Date
            ? attribute
            : throw new CommandRefusedException($"{attribute.Name} has no order. Only numbers and dates can be compared with < and >");

    private static KeyAttribute Textual(KeyAttribute attribute) =>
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

    private string Word(string what) =>
        Peek() is { } word && !ConditionTokens.IsSign(word) ? tokens[_next++].TrimStart(ConditionTokens.Quoted) : throw Unexpected(what);

    private string Value() => Word("a value");

    private CommandRefusedException Unexpected(string wanted) =>
        new($"The condition has {(Peek() is { } token ? token.TrimStart(ConditionTokens.Quoted) : "its end")} where {wanted} is expected");
}
