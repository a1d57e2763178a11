using System.Buffers.Binary;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// A decoded search query. It is a program in reverse Polish notation over a stack of booleans, with at most 256 steps. The program is
/// checked once, so that it can't fail for any object. If a key does not have an attribute, or the attribute is secret, comparing it gives
/// false.
/// </summary>
internal sealed class KeyQuery
{
    private const int MaxSteps = 256;

    private readonly List<Step> _steps;

    private KeyQuery(List<Step> steps, Template necessary)
    {
        _steps = steps;
        Necessary = necessary;
    }

    /// <summary>Label, id and class that every match must have. An index uses them to find candidates.</summary>
    public Template Necessary { get; }

    /// <summary>Whether every key matches.</summary>
    public bool IsEmpty => _steps.Count == 0;

    /// <summary>Decodes and checks a query, which is a program in reverse Polish notation.</summary>
    /// <returns>CKR_ARGUMENTS_BAD for an invalid program. Errors in attributes are those of a template.</returns>
    public static Outcome<KeyQuery> Decode(ReadOnlySpan<QueryTerm> terms)
    {
        if (terms.Length > MaxSteps)
        {
            return Refusals.QueryMalformed;
        }

        var steps = new List<Step>(terms.Length);
        var necessary = new Stack<List<RawAttribute>>(); // for each operand, the attributes that every match has
        foreach (QueryTerm term in terms)
        {
            Outcome<Step> step = Step.Decode(term);
            if (!step.IsOk)
            {
                return step.Cause;
            }

            if (!TryTrackNecessary(necessary, term))
            {
                return Refusals.QueryMalformed;
            }

            steps.Add(step.Value);
        }

        if (necessary.Count > 1) // a program must leave one result, unless it is empty
        {
            return Refusals.QueryMalformed;
        }

        // A template can't repeat a type, so keep the first value. If the values differ, the query matches nothing anyway.
        RawAttribute[] required = necessary.Count == 0 ? [] : [.. necessary.Pop().DistinctBy(attribute => attribute.Type)];
        Outcome<Template> template = Template.Decode(required);
        return template.IsOk ? new KeyQuery(steps, template.Value) : template.Cause;
    }

    public bool Matches(HsmObject item)
    {
        if (!item.IsKey)
        {
            return false;
        }

        Span<bool> stack = stackalloc bool[MaxSteps];
        int top = 0;
        foreach (Step step in _steps)
        {
            switch (step.Operator)
            {
                case QueryOperator.And:
                    top--;
                    stack[top - 1] &= stack[top];
                    break;
                case QueryOperator.Or:
                    top--;
                    stack[top - 1] |= stack[top];
                    break;
                case QueryOperator.Not:
                    stack[top - 1] = !stack[top - 1];
                    break;
                default:
                    stack[top++] = step.IsTrueFor(item);
                    break;
            }
        }

        return top == 0 || stack[0]; // an empty query matches every key
    }

    // Applies one term to a stack that lists, for each operand, the attributes that every match has.
    // AND keeps the attributes of both operands. OR and NOT guarantee none. Returns false if an operand is missing.
    private static bool TryTrackNecessary(Stack<List<RawAttribute>> stack, QueryTerm term)
    {
        switch (term.Operator)
        {
            case QueryOperator.And when stack.Count >= 2:
                List<RawAttribute> right = stack.Pop();
                stack.Peek().AddRange(right);
                return true;
            case QueryOperator.Or when stack.Count >= 2:
                stack.Pop();
                stack.Peek().Clear();
                return true;
            case QueryOperator.Not when stack.Count >= 1:
                stack.Peek().Clear();
                return true;
            case QueryOperator.And or QueryOperator.Or or QueryOperator.Not:
                return false;
            default:
                bool indexed = term is { Operator: QueryOperator.Equal, Type: AttributeType.Label or AttributeType.Id or AttributeType.Class };
                stack.Push(indexed ? [new RawAttribute(term.Type, term.Value)] : []);
                return true;
        }
    }

    private sealed record Step(QueryOperator Operator, AttributeType Type, ReadOnlyMemory<byte> Value, Template? Wanted)
    {
        public static Outcome<Step> Decode(QueryTerm term)
        {
            if (term.Operator is QueryOperator.And or QueryOperator.Or or QueryOperator.Not)
            {
                return new Step(term.Operator, Type: default, Value: default, Wanted: null);
            }

            if (AttributeKinds.Find(term.Type) is not { } row)
            {
                return Refusals.AttributeUnknown.On(term.Type);
            }

            bool isOrdered = row.Kind is ValueKind.Number or ValueKind.Date;
            switch (term.Operator)
            {
                case QueryOperator.Equal when row.Kind != ValueKind.Template:
                    Outcome<Template> wanted = Template.Decode([new RawAttribute(term.Type, term.Value)]);
                    return wanted.IsOk ? new Step(term.Operator, term.Type, default, wanted.Value) : wanted.Cause;
                case QueryOperator.Below or QueryOperator.Above when isOrdered && term.Value.Length == sizeof(ulong):
                case QueryOperator.Like when row.Kind == ValueKind.Bytes:
                case QueryOperator.Present:
                    return new Step(term.Operator, term.Type, term.Value, Wanted: null);
                default:
                    return Refusals.AttributeValue.On(term.Type);
            }
        }

        public bool IsTrueFor(HsmObject item)
        {
            if (Wanted is not null) // only the operator Equal has a template
            {
                return OpenAttributes.Match(item, Wanted);
            }

            if (!OpenAttributes.TryRead(item, Type, out ReadOnlyMemory<byte> value))
            {
                return false;
            }

            return Operator switch
            {
                QueryOperator.Present => value.Length > 0,
                QueryOperator.Like => Glob.Matches(Value.Span, value.Span),
                _ when value.Length != sizeof(ulong) => false,
                QueryOperator.Below => SortKey(value.Span) < SortKey(Value.Span),
                _ => SortKey(value.Span) > SortKey(Value.Span),
            };
        }

        // A CK_DATE is ordered by time if it is read as a big-endian number. A CK_ULONG is little-endian.
        private ulong SortKey(ReadOnlySpan<byte> value) =>
            Type is AttributeType.StartDate or AttributeType.EndDate
                ? BinaryPrimitives.ReadUInt64BigEndian(value)
                : BinaryPrimitives.ReadUInt64LittleEndian(value);
    }
}
