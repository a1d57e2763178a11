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
        while (TryTake("or"))
        {
            ParseAnd();
            _query.Or();
        }

        _depth--; // Undoes Descend.
    }

    private void ParseAnd()
    {
        ParseNot();
        while (TryTake("and"))
        {
            ParseNot();
            _query.And();
        }
    }

    private void ParseNot()
    {
        if (TryTake("not"))
        {
            Descend();
            ParseNot();
            _query.Not();
            _depth--; // Undoes Descend.
        }
        else if (TryTake("("))
        {
            ParseOr();
            Expect(")");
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
        var attribute = AttributeList.Named(TakeWord("the name of an attribute"));
        switch (Peek())
        {
            case "=" or "==":
                _next++;
                _query.Equal(attribute, TakeValue());
                break;
            case "!=":
                _next++;
                _query.Equal(attribute, TakeValue()).Not();
                break;
            case "<":
                _next++;
                _query.Below(RequireOrdered(attribute), TakeValue());
                break;
            case ">":
                _next++;
                _query.Above(RequireOrdered(attribute), TakeValue());
                break;
            case "<=": // present, and not above
                _next++;
                _query.Present(RequireOrdered(attribute)).Above(attribute, TakeValue()).Not().And();
                break;
            case ">=": // present, and not below
                _next++;
                _query.Present(RequireOrdered(attribute)).Below(attribute, TakeValue()).Not().And();
                break;
            case "like":
                _next++;
                _query.Like(RequireText(attribute), TakeValue());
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
        Expect("(");
        _query.Equal(attribute, TakeValue());
        while (TryTake(","))
        {
            _query.Equal(attribute, TakeValue()).Or(); // Postfix: Or joins this value with the earlier ones.
        }

        Expect(")");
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

    private bool TryTake(string token)
    {
        var taken = Peek() == token;
        _next += taken ? 1 : 0;
        return taken;
    }

    private void Expect(string token)
    {
        if (!TryTake(token))
        {
            throw Unexpected(token);
        }
    }

    // Consumes a word or a quoted value. `expected` describes it for the error message.
    private string TakeWord(string expected) =>
        Peek() is { } word && !ConditionTokens.IsPunctuation(word) ? tokens[_next++].TrimStart(ConditionTokens.QuotedMarker) : throw Unexpected(expected);

    private string TakeValue() => TakeWord("a value");

    private CommandRefusedException Unexpected(string wanted) =>
        new($"The condition has {Peek()?.TrimStart(ConditionTokens.QuotedMarker) ?? "its end"} where {wanted} is expected");
}
