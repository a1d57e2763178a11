namespace Strongroom.Hsm.Objects;

/// <summary>The operator of a step in a key search. The numbers are those of the protocol.</summary>
public enum QueryOperator : ulong
{
    Equal = 1,

    /// <summary>The attribute is a number or date less than the value.</summary>
    Below = 2,

    /// <summary>The attribute is a number or date greater than the value.</summary>
    Above = 3,

    /// <summary>The attribute matches a pattern of bytes, in which * matches any bytes and ? matches one byte.</summary>
    Like = 4,

    /// <summary>The key has the attribute, and it is not empty.</summary>
    Present = 5,

    /// <summary>The last two results are both true.</summary>
    And = 16,

    /// <summary>At least one of the last two results is true.</summary>
    Or = 17,

    /// <summary>The last result is false.</summary>
    Not = 18,
}
