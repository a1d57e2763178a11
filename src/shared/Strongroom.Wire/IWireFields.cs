using System.Formats.Cbor;

namespace Strongroom.Wire;

/// <summary>
/// The fields of one request or reply, in the order of the schema. They follow the array header and the four items that every frame starts
/// with.
/// </summary>
/// <typeparam name="TSelf">the message</typeparam>
public interface IWireFields<TSelf>
    where TSelf : IWireFields<TSelf>
{
    /// <summary>Number of CBOR items in the frame's array that the fields need in every version of the protocol.</summary>
    static abstract int Count { get; }

    /// <summary>Number of further fields in a version of the protocol.</summary>
    static virtual int CountAdded(ulong version) => 0;

    /// <summary>Reads the fields; byte strings are slices of the frame.</summary>
    /// <exception cref="WireFormatException">a field is missing, too long or has the wrong type</exception>
    static abstract TSelf Read(CborReader reader);

    /// <summary>Writes the fields.</summary>
    void Write(CborWriter writer);
}
