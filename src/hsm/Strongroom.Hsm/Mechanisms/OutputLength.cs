namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// Describes how long the output of an operation is. For n bytes of input it has <paramref name="Fixed"/> bytes if that is not 0, else (n +
/// <paramref name="Add"/>) rounded up to a multiple of <paramref name="Block"/>.
/// </summary>
/// <param name="Fixed">In bytes, or 0.</param>
/// <param name="Add">In bytes.</param>
/// <param name="Block">In bytes; at least 1.</param>
/// <param name="MaxInput">The longest input of an operation in one part, in bytes; 0: no limit.</param>
public readonly record struct OutputLength(int Fixed, int Add, int Block, int MaxInput);
