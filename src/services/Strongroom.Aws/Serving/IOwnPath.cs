using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws.Serving;

/// <summary>A path of the endpoint that belongs to none of AWS's APIs. It authorises its callers itself.</summary>
public interface IOwnPath
{
    string Path { get; }

    Task AnswerAsync(HttpContext http, ServedCall call);
}
