using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Strongroom.Aws.Serving;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Serving;

/// <summary>Every request passes here. This class checks origin and session, reads the form, and writes the reply with the security headers.</summary>
internal sealed class Gate(Site site)
{
    private const string ContentPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'self'; frame-ancestors 'none'";

    // In bytes. Anybody can send the form of a route that needs no session.
    private const int MaxAnonymousFormBytes = 8192;

    private readonly Uri _public = site.Settings.PublicAddress;

    public async Task AnswerAsync(HttpContext http)
    {
        var headers = http.Response.Headers;
        headers.ContentSecurityPolicy = ContentPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";

        if (_public is { Scheme: "https", IsLoopback: false })
        {
            headers.StrictTransportSecurity = "max-age=31536000";
        }

        var path = PathOf(http.Request);
        if (HttpMethods.IsGet(http.Request.Method) && Assets.Find(path) is { } asset)
        {
            headers.CacheControl = "max-age=31536000, immutable";
            await WriteAsync(http, asset.Type, asset.Content);
            return;
        }

        var route = Routes.Find(http.Request.Method, path, http.Request.Query["do"].ToString());
        var session = site.Sessions.Find(Cookies.Session.Read(site, http), isActivity: !IsBackgroundPoll(http));
        var visit = new Visit(site, http, path, route?.Access, session);
        try
        {
            await WriteAsync(visit, await ReplyAsync(visit, route));
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The browser has left.
        }
        catch (Exception failure)
        {
            // Explain returns the message for the person. It also logs the cause of an unexpected failure.
            var refusal = Failures.Explain(visit, failure);
            if (http.Response.HasStarted)
            {
                http.Abort();
                return;
            }

            var status = refusal.Code switch
            {
                "InternalFailure" => StatusCodes.Status500InternalServerError,
                "AccessDeniedException" => StatusCodes.Status403Forbidden,
                _ => StatusCodes.Status400BadRequest,
            };
            await WriteAsync(visit, CreateErrorReply(visit, status, "This page can't be shown", Refusal(refusal)));
        }
    }

    private static bool IsBackgroundPoll(HttpContext http) => http.Request.Headers.ContainsKey("Console-Watch");

    private static Reply CreateErrorReply(Visit visit, int status, string title, Html body)
    {
        visit.Http.Response.StatusCode = status;

        // The section "-" shows the menu with no entry selected. An empty section would hide the menu.
        return HttpMethods.IsGet(visit.Http.Request.Method)
            ? new Page(Section: "-", title, Join(body, When(!visit.IsLoggedIn, $"<p>{Link("login", "Go to the login")}</p>")))
            : new Fragment(body);
    }

    private static Task WriteAsync(HttpContext http, string type, byte[] content) => http.Response.WriteBodyAsync(type, content, http.RequestAborted).AsTask();

    private static async Task StreamAsync(HttpContext http, Download file)
    {
        http.Response.ContentType = file.Type;
        await http.Response.Body.WriteAsync(file.Content, http.RequestAborted);
        await foreach (var piece in file.Rest!)
        {
            await http.Response.Body.WriteAsync(piece, http.RequestAborted);
        }
    }

    private static async Task WritePageAsync(Visit visit, Page page) => await WriteHtmlAsync(visit, await Frame.OfAsync(page, visit));

    private static async Task WriteHtmlAsync(Visit visit, Html html)
    {
        var markup = visit.IsInRegion ? RegionLinks.Add(html, visit.Region) : html.ToString();
        var text = await ForbiddenActions.DisableAsync(markup, visit);
        await WriteAsync(visit.Http, "text/html; charset=utf-8", Encoding.UTF8.GetBytes(text));
    }

    // Reads through RequestBody, which limits the memory of all unfinished forms. The console has no multipart forms.
    private static async Task<IFormCollection> ReadFormAsync(HttpRequest request, bool isAnonymous)
    {
        var isForm = request.ContentType?.StartsWith("application/x-www-form-urlencoded", StringComparison.OrdinalIgnoreCase) == true;
        if (HttpMethods.IsGet(request.Method) || !isForm)
        {
            return FormCollection.Empty;
        }

        if (isAnonymous)
        {
            request.HttpContext.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MaxAnonymousFormBytes;
        }

        var body = await RequestBody.ReadAsync(request)
            ?? throw new RefusedException($"The form has more than {(isAnonymous ? MaxAnonymousFormBytes : RequestBody.Limit) / 1024} KiB. Shorten its text.");
        using var reader = new FormReader(Encoding.UTF8.GetString(body));
        return new FormCollection(reader.ReadForm());
    }

    // Returns the path without the console's URL prefix. A proxy may have removed the prefix already.
    // The prefix may equal a route's name, so a path that already matches a route is not shortened.
    private string PathOf(HttpRequest request)
    {
        if (request.Path.Value?.TrimStart('/') is { } whole && Routes.All.Any(route => route.Path == whole))
        {
            return whole;
        }

        var path = request.Path.StartsWithSegments(_public.AbsolutePath.TrimEnd('/'), out var rest) ? rest : request.Path;
        return path.Value?.TrimStart('/') ?? "";
    }

    private async Task<Reply> ReplyAsync(Visit visit, ConsoleRoute? route)
    {
        var request = visit.Http.Request;
        var origin = _public.GetLeftPart(UriPartial.Authority);
        var isGet = HttpMethods.IsGet(request.Method);
        if (!isGet && request.Headers.Origin != origin)
        {
            var cause =
                $"This form came from '{request.Headers.Origin}', but the console's address is {origin}. Open the console there, or run: strongroom console enable --public-url URL";
            return CreateErrorReply(visit, StatusCodes.Status403Forbidden, title: "", Notice("bad", cause));
        }

        if (route is { Access.Kind: RouteAccess.Guard.Open })
        {
            visit.Form = await ReadFormAsync(request, isAnonymous: true);
            return await route.Run(visit);
        }

        if (!visit.IsLoggedIn || !await Withdrawals.CheckAsync(site, visit.Session, visit.Calls, visit.Cancel))
        {
            return isGet && !IsBackgroundPoll(visit.Http)
                ? new Done(To("login", ("next", visit.Address)))
                : CreateErrorReply(visit, StatusCodes.Status401Unauthorized, "Your session has ended", LoginPages.SessionEnded);
        }

        if (route is null)
        {
            return CreateErrorReply(
                visit,
                StatusCodes.Status404NotFound,
                "There is no such page",
                Notice("quiet", "Check the address, or choose a page in the menu.")
            );
        }

        visit.Form = await ReadFormAsync(request, isAnonymous: false);
        return await Authorizer.RunAsync(visit, route);
    }

    private Task WriteAsync(Visit visit, Reply reply)
    {
        var http = visit.Http;
        var headers = http.Response.Headers;
        switch (reply)
        {
            case Page page:
                // A background poll gets only the watched state. The script reloads the page when that has changed.
                return IsBackgroundPoll(http) ? WriteAsync(http, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(page.Watch)) : WritePageAsync(visit, page);
            case Fragment fragment:
                headers["Console-Fragment"] = fragment.IsPreview ? "preview" : "1";
                return WriteHtmlAsync(visit, fragment.Body);
            case Download file:
                headers.ContentDisposition = $"attachment; filename=\"{file.Name}\"";
                return file.Rest is null ? WriteAsync(http, file.Type, file.Content) : StreamAsync(http, file);
        }

        var done = (Done)reply;
        if (done.Message.Length > 0)
        {
            visit.Session.SetMessage(Notice(done.Tone, done.Message));
        }

        // A GET is redirected. Forms are posted by the page's script, which follows Console-Location itself.
        var isGet = HttpMethods.IsGet(http.Request.Method);
        var address = !isGet && visit.IsInRegion ? RegionLinks.AppendRegion(done.Address, visit.Region) : done.Address;
        headers[isGet ? "Location" : "Console-Location"] = new Uri(_public, address).AbsoluteUri;
        http.Response.StatusCode = isGet ? StatusCodes.Status303SeeOther : StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }
}
