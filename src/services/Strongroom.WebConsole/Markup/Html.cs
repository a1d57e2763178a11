using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;

namespace Strongroom.WebConsole.Markup;

/// <summary>
/// A piece of a page, written as an interpolated string. Only the literal parts are markup. Every other string is escaped, and there is no way to
/// turn that off. Attribute values must be in double quotes.
/// </summary>
[InterpolatedStringHandler]
internal sealed class Html(int literalLength, int formattedCount)
{
    private readonly StringBuilder _text = new(literalLength + (formattedCount * 16));

    public static implicit operator Html(string? text)
    {
        var html = new Html(literalLength: 0, formattedCount: 1);
        html.AppendFormatted(text);
        return html;
    }

    public void AppendLiteral(string markup) => _text.Append(markup);

    public void AppendFormatted(string? text) => _text.Append(WebUtility.HtmlEncode(text));

    public void AppendFormatted(long number) => _text.Append(number.ToString(CultureInfo.InvariantCulture));

    public void AppendFormatted(Html? part) => _text.Append(part?._text);

    public void AppendFormatted(IEnumerable<Html?> parts)
    {
        foreach (var part in parts)
        {
            AppendFormatted(part);
        }
    }

    public override string ToString() => _text.ToString();
}
