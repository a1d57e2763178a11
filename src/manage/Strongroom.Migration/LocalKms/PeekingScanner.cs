using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace Strongroom.Migration.LocalKms;

/// <summary>
/// Keeps the current token until the parser consumes it. In <c>{ a: &amp;anchor 1, b: 2 }</c>, the parser of YamlDotNet 18.1 looks ahead twice
/// after the 1. Without this class it loses the comma, and refuses the line.
/// </summary>
internal sealed class PeekingScanner(IScanner scanner) : IScanner
{
    public Mark CurrentPosition => scanner.CurrentPosition;

    public Token? Current => scanner.Current;

    public bool MoveNext() => scanner.MoveNext();

    // True while an unconsumed token is waiting. StreamEnd does not count, because the parser expects false there.
    public bool MoveNextWithoutConsuming() => scanner.Current is not (null or StreamEnd) || scanner.MoveNextWithoutConsuming();

    public void ConsumeCurrent() => scanner.ConsumeCurrent();
}
