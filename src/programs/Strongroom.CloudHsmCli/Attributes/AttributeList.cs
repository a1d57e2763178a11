namespace Strongroom.CloudHsmCli.Attributes;

/// <summary>
/// Collects the template of a new key: the attributes that the command sets, the defaults of CloudHSM, and the user's NAME=VALUE, which
/// replace the defaults.
/// </summary>
internal sealed class AttributeList
{
    private readonly List<WireAttribute> _attributes = [];

    /// <summary>Splits each NAME=VALUE. Giving the same name twice is an error.</summary>
    public static IEnumerable<(KeyAttribute Attribute, string Value)> Split(IEnumerable<string> assignments)
    {
        var givenNames = new HashSet<string>();
        foreach (var assignment in assignments)
        {
            var separator = assignment.IndexOf('=', StringComparison.Ordinal);
            if (separator <= 0)
            {
                throw new CommandRefusedException($"Write an attribute as NAME=VALUE, not {assignment}");
            }

            var attribute = Named(assignment[..separator]);
            if (!givenNames.Add(attribute.Name))
            {
                throw new CommandRefusedException($"The attribute {attribute.Name} is given twice");
            }

            yield return (attribute, assignment[(separator + 1)..]);
        }
    }

    public static KeyAttribute Named(string name) =>
        KeyAttribute.All.FirstOrDefault(attribute => attribute.Name == name)
        ?? throw new CommandRefusedException(
            $"Unknown attribute {name}. Known attributes: {string.Join(", ", KeyAttribute.All.Select(attribute => attribute.Name))}"
        );

    /// <summary>Sets an attribute. A later value replaces an earlier one.</summary>
    public AttributeList Set(WireAttribute attribute)
    {
        _attributes.RemoveAll(other => other.Type == attribute.Type);
        _attributes.Add(attribute);
        return this;
    }

    public AttributeList Set(ulong type, bool value) => Set(AttributeValue.Flag(type, value));

    public AttributeList Set(ulong type, ulong value) => Set(AttributeValue.Number(type, value));

    public AttributeList Set(ulong type, string value) => Set(AttributeValue.Text(type, value));

    /// <summary>Adds the attributes of another list. They replace attributes of the same type.</summary>
    public AttributeList Set(IEnumerable<WireAttribute> attributes)
    {
        foreach (var attribute in attributes)
        {
            Set(attribute);
        }

        return this;
    }

    public void Remove(ulong type) => _attributes.RemoveAll(attribute => attribute.Type == type);

    /// <summary>Sets attributes that the user gave as NAME=VALUE.</summary>
    public AttributeList Set(IReadOnlyList<string> assignments) => Set(Split(assignments).Select(given => AttributeValue.Parse(given.Attribute, given.Value)));

    public WireAttribute[] ToArray() => [.. _attributes];
}
