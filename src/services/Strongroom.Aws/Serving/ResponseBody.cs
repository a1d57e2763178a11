using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws.Serving;

public static class ResponseBody
{
    /// <summary>Writes a whole body, with its type and length. Set the status and other headers first.</summary>
    public static ValueTask WriteBodyAsync(this HttpResponse response, string? type, ReadOnlyMemory<byte> content, CancellationToken cancel)
    {
        response.ContentType = type;
        response.ContentLength = content.Length;
        return response.Body.WriteAsync(content, cancel);
    }
}
