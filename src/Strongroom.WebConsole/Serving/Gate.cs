using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.ControlPlane;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Serving;

/// <summary>Every request passes here. This class checks origin and session, runs the route, and writes the reply with the security headers.</summary>
internal sealed class Gate(Site site)
{
    private const string ContentPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'self'; frame-ancestors 'none'";

    private readonly Uri _public = site.Settings.PublicAddress;

    public async Task AnswerAsync(HttpContext http)
    {
        var headers = http.Response.Headers;
        (headers.ContentSecurityPolicy, headers.XContentTypeOptions, headers.CacheControl) = (ContentPolicy, "nosniff", "no-store");
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = headers["Cross-Origin-Resource-Policy"] = "same-origin";

        var path = PathOf(http.Request);
        if (HttpMethods.IsGet(http.Request.Method) && Assets.Find(path) is { } asset)
        {
            headers.CacheControl = "max-age=31536000, immutable";
            await WriteAsync(http, asset.Type, asset.Content);
            return;
        }

        var visit = new Visit(site, http, path, site.Sessions.Find(Cookies.Session.Read(site, http), isActivity: !IsWatching(http)));
        try
        {
            await WriteAsync(visit, await ReplyAsync(visit, $"{http.Request.Method} {path}"));
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The browser has left.
        }
#pragma warning disable CA1031 // The person sees every failure, and the log gets the cause of those that are not expected.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            var refusal = Explain(failure, path);
            var status = refusal.Code switch
            {
                "InternalFailure" => StatusCodes.Status500InternalServerError,
                "AccessDeniedException" => StatusCodes.Status403Forbidden,
                _ => StatusCodes.Status400BadRequest,
            };
            await WriteAsync(visit, Problem(visit, status, "This page can't be shown", Refusal(refusal)));
        }
    }

    private static bool IsWatching(HttpContext http) => http.Request.Headers.ContainsKey("Console-Watch");

    private static Reply Problem(Visit visit, int status, string title, Html body)
    {
        visit.Http.Response.StatusCode = status;
        return HttpMethods.IsGet(visit.Http.Request.Method)
            ? new Page("-", title, Join(body, When(!visit.IsLoggedIn, $"<p>{Link("login", "Go to the login")}</p>")))
            : new Fragment(body);
    }

    private static Task WriteAsync(HttpContext http, string type, byte[] content)
    {
        (http.Response.ContentType, http.Response.ContentLength) = (type, content.Length);
        return http.Response.Body.WriteAsync(content, http.RequestAborted).AsTask();
    }

    private static Task WriteAsync(HttpContext http, Html html) => WriteAsync(http, "text/html; charset=utf-8", Encoding.UTF8.GetBytes(html.ToString()));

    // Some proxies remove the sub-path of the public address, and others pass it on.
    private string PathOf(HttpRequest request) =>
        (request.Path.StartsWithSegments(_public.AbsolutePath.TrimEnd('/'), out var rest) ? rest : request.Path).Value?.TrimStart('/') ?? "";

    private async Task<Reply> ReplyAsync(Visit visit, string route)
    {
        var (request, own) = (visit.Http.Request, _public.GetLeftPart(UriPartial.Authority));
        var isGet = HttpMethods.IsGet(request.Method);
        if (!isGet && request.Headers.Origin != own)
        {
            var cause =
                $"This form came from '{request.Headers.Origin}', but the console's address is {own}. Open the console there, or run: strongroom console enable --public-url URL";
            return Problem(visit, StatusCodes.Status403Forbidden, "", Notice("bad", cause));
        }

        if (!Routes.Open.TryGetValue(route, out var run))
        {
            if (!visit.IsLoggedIn || !await IsStillKnownAsync(visit.Session))
            {
                return isGet && !IsWatching(visit.Http)
                    ? new Done(To("login", ("next", visit.Address)))
                    : Problem(visit, StatusCodes.Status401Unauthorized, "Your session has ended", LoginPages.SessionEnded);
            }

            if (!Routes.Closed.TryGetValue(route, out run))
            {
                return Problem(
                    visit,
                    StatusCodes.Status404NotFound,
                    "There is no such page",
                    Notice("quiet", "Check the address, or choose a page in the menu.")
                );
            }
        }

        visit.Form = !isGet && request.HasFormContentType ? await request.ReadFormAsync(visit.Cancel) : FormCollection.Empty;
        return await run(visit);
    }

    private async Task<bool> IsStillKnownAsync(BrowserSession session)
    {
        var isKnown = session.Person.IsIn(site.Identities.Read().Record);
        if (!isKnown)
        {
            await site.Sessions.EndAsync(other => other == session);
        }

        return isKnown;
    }

    private RefusedException Explain(Exception failure, string path)
    {
        switch (failure)
        {
            case RefusedException refusal:
                return refusal;
            case HsmRefusedException refusal:
                return new RefusedException($"The HSM refused: {refusal.Cause}", $"CKR 0x{refusal.Rv:X8}");
            case HsmUnreachableException or HsmNotTrustedException or ControlPlaneException or IdentityException:
            case InvalidDataException or BadHttpRequestException:
                return new RefusedException(failure.Message);
            default:
                var id = RandomNumberGenerator.GetHexString(16, lowercase: true);
                site.Log.PageFailed(failure, path, id);
                return new RefusedException("The console failed. To see the cause, run: strongroom logs --hsm console", "InternalFailure", id);
        }
    }

    private Task WriteAsync(Visit visit, Reply reply)
    {
        var (http, headers) = (visit.Http, visit.Http.Response.Headers);
        switch (reply)
        {
            case Page page:
                return IsWatching(http)
                    ? WriteAsync(http, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(page.Watch))
                    : WriteAsync(http, Frame.Of(page, visit));
            case Fragment fragment:
                headers["Console-Fragment"] = "1";
                return WriteAsync(http, fragment.Body);
            case Download file:
                headers.ContentDisposition = $"attachment; filename=\"{file.Name}\"";
                return WriteAsync(http, file.Type, file.Content);
        }

        var done = (Done)reply;
        if (done.Message.Length > 0)
        {
            visit.Session.Tell(Notice(done.Tone, done.Message));
        }

        var isGet = HttpMethods.IsGet(http.Request.Method);
        headers[isGet ? "Location" : "Console-Location"] = new Uri(_public, done.Address).AbsoluteUri;
        http.Response.StatusCode = isGet ? StatusCodes.Status303SeeOther : StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }
}
