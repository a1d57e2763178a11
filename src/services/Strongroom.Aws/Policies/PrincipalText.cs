using System.Text;
using System.Text.Json;

namespace Strongroom.Aws.Policies;

/// <summary>Replaces principals in the text of a policy. All other text stays as the client wrote it, including the values of conditions.</summary>
internal static class PrincipalText
{
    /// <summary>Renames the AWS principals in a policy's text. The rest of the text keeps its layout.</summary>
    /// <param name="policy">A valid policy.</param>
    /// <param name="replace">Returns the new name of a principal, or null to keep it. The new name must not need escaping in JSON.</param>
    public static string Replace(string policy, Func<string, string?> replace)
    {
        var text = Encoding.UTF8.GetBytes(policy);
        var reader = new Utf8JsonReader(text);
        var result = new StringBuilder();
        var copiedBytes = 0;
        var principalDepth = -1; // The depth of the member Principal while the reader is in it, otherwise -1.
        var isInAwsMember = false;
        while (reader.Read())
        {
            var isInPrincipal = principalDepth >= 0 && reader.CurrentDepth > principalDepth;
            if (reader.TokenType == JsonTokenType.PropertyName && !isInPrincipal)
            {
                var entersPrincipal = reader.ValueTextEquals("Principal"u8) || reader.ValueTextEquals("NotPrincipal"u8);
                principalDepth = entersPrincipal ? reader.CurrentDepth : -1;
                isInAwsMember = false;
            }
            else if (reader.TokenType == JsonTokenType.PropertyName)
            {
                isInAwsMember = reader.ValueTextEquals("AWS"u8);
            }
            else if (isInAwsMember && reader.TokenType is JsonTokenType.String or JsonTokenType.Number)
            {
                var written = reader.TokenType == JsonTokenType.String ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan);
                if (replace(written) is { } name)
                {
                    var textBefore = Encoding.UTF8.GetString(text.AsSpan(copiedBytes..(int)reader.TokenStartIndex));
                    result.Append(textBefore).Append('"').Append(name).Append('"');
                    copiedBytes = (int)reader.BytesConsumed;
                }
            }
        }

        return copiedBytes == 0 ? policy : result.Append(Encoding.UTF8.GetString(text.AsSpan(copiedBytes))).ToString();
    }
}
