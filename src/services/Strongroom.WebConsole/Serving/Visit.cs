using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.SigV4;
using Strongroom.Files;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Serving;

/// <summary>One request of a browser. Pages read its input here, and call the APIs as the person who is logged in.</summary>
internal sealed class Visit(Site site, HttpContext http, string path, RouteAccess? access, BrowserSession? session)
{
    public Site Site => site;

    public HttpContext Http => http;

    public string Path => path;

    /// <summary>The permission and quorum service of the request's route. Null if there is no such route.</summary>
    public RouteAccess? Access => access;

    public CancellationToken Cancel => http.RequestAborted;

    public bool IsLoggedIn => session is not null;

    public BrowserSession Session
    {
        get => session ?? throw new InvalidOperationException($"The route {path} is open to everybody, so it has no session.");
        set => session = value;
    }

    /// <summary>The request's address, relative to the console's public address. The path of an unknown route could look like another site.</summary>
    public string Address => (access is null || path.Length == 0 ? "./" : "") + path + http.Request.QueryString;

    /// <summary>The region in the request's address, which may be invalid. Null if there is none.</summary>
    public string? NamedRegion => http.Request.Query["region"].FirstOrDefault();

    public string Region => NamedRegion is { } named && RegionName.IsValid(named) ? named : Session.Region;

    /// <summary>Whether the request has a region. The steps of a login have none.</summary>
    public bool IsInRegion => IsLoggedIn && access?.Kind != RouteAccess.Guard.Open;

    /// <summary>For <see cref="Authorizer"/> and <see cref="Withdrawals"/>. Routes use <see cref="CallAsync"/>.</summary>
    public PersonCalls Calls => CallsOf(Session);

    /// <summary>The name of the route's event. A route changes it if it does something else than the name says.</summary>
    public string EventName { get; set; } = "";

    /// <summary>Parameters of the route's event. Never add text that could be a password.</summary>
    public JsonObject EventDetails { get; } = [];

    public IFormCollection Form { get; set; } = FormCollection.Empty;

    /// <summary>The id of the thing that the page is about.</summary>
    public string Id => this["id"];

    /// <summary>A parameter of the address or a field of the form, without surrounding white space. Empty if it is absent.</summary>
    public string this[string name] => (http.Request.Query[name].FirstOrDefault() ?? Exact(name)).Trim();

    /// <summary>The browser's IP address. X-Forwarded-For counts only if a configured proxy sent it, and only the entry that this proxy added.</summary>
    public string Client
    {
        get
        {
            if (http.Connection.RemoteIpAddress?.ToString() is not { } peer)
            {
                return "";
            }

            var forwarded = site.Settings.Proxies.Contains(peer) ? http.Request.Headers["X-Forwarded-For"].ToString() : "";
            return IPAddress.TryParse(forwarded.Split(',')[^1].Trim(), out var browser) ? browser.ToString() : peer;
        }
    }

    public PersonCalls CallsOf(BrowserSession person) => new(site, person, Client, http.Request.Headers.UserAgent);

    /// <summary>Allows access to a cluster's HSMs for any GET. Other routes must name a cluster permission.</summary>
    public void RequireClusterAccess()
    {
        if (!HttpMethods.IsGet(http.Request.Method) && access?.Kind != RouteAccess.Guard.Cluster)
        {
            throw new InvalidOperationException($"The route {path} names no permission for a cluster.");
        }
    }

    /// <summary>A field of the form as it was typed.</summary>
    public string Exact(string name) => Form[name].FirstOrDefault() ?? "";

    public string[] All(string name) => [.. Form[name].OfType<string>()];

    public bool IsSet(string name) => this[name].Length > 0;

    public int Number(string name) =>
        int.TryParse(this[name], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new RefusedException($"'{this[name]}' is not a whole number.");

    /// <summary>Reads a field with one NAME=VALUE in each line.</summary>
    public (string Name, string Value)[] Pairs(string name)
    {
        var lines = this[name].Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return Array.ConvertAll(lines, ParsePair);

        static (string, string) ParsePair(string line) =>
            line.Split('=', 2, StringSplitOptions.TrimEntries) is [var key, var value]
                ? (key, value)
                : throw new RefusedException($"The line '{line}' does not have the form name=value.");
    }

    public string NewPassword()
    {
        var password = Exact("password");
        if (password != Exact("repeat"))
        {
            throw new RefusedException("The two passwords differ.");
        }

        using var encoded = new ClearedBytes(Encoding.UTF8.GetBytes(password));
        return NewSecret.FaultOf(encoded.Bytes.Span) is { } fault
            ? throw new RefusedException($"The new password {fault}. Correct it, or choose another one.")
            : password;
    }

    public void RequireConfirmation(string name)
    {
        if (this["confirmation"] != name)
        {
            throw new RefusedException($"Nothing was changed. Type {name} to confirm.");
        }
    }

    public Task<JsonObject> KmsAsync(string operation, JsonObject input) => CallAsync("kms", operation, input);

    public Task<JsonObject> CloudHsmAsync(string operation, JsonObject input, string? region = null) => CallAsync("cloudhsm", operation, input, region);

    public Task<JsonObject> IamAsync(string operation, JsonObject input) => CallAsync("iam", operation, input);

    /// <summary>Calls an API. Members that are null are left out.</summary>
    /// <exception cref="RefusedException">The API refused, or its server does not run.</exception>
    public Task<JsonObject> CallAsync(string api, string operation, JsonObject input, string? region = null) =>
        access?.AllowsCall(api, operation) == true
            ? Calls.CallAsync($"{api}:{operation}", input, region ?? Region, Cancel)
            : throw new InvalidOperationException($"The route {path} does not name the permission {api}:{operation}.");

    /// <summary>Returns false only if the person certainly lacks a permission. This does not authorise anything.</summary>
    public async Task<bool> MayAsync(string permission) => await Calls.ForecastAsync(permission, [], Region, Cancel) is not { IsDenial: true };

    /// <summary>Why optional data of this page is unknown. The frame shows these failures, so that missing data does not look like none.</summary>
    public ConcurrentQueue<RefusedException> Unanswered { get; } = [];

    /// <summary>Calls an API for optional data, such as suggestions in a form. Null if the call is refused or fails.</summary>
    public async Task<JsonObject?> TryAsync(string api, string operation, JsonObject input, string? region = null)
    {
        try
        {
            // Ask first whether a KMS call would fail. A failing call logs a refusal, or takes seconds if the KMS is down.
            var refusal =
                api == "kms"
                    ? await Calls.ForecastAsync($"kms:{operation}", new() { ["KeyId"] = input.Text("KeyId").OrNull() }, region ?? Region, Cancel)
                    : null;
            return refusal is null ? await CallAsync(api, operation, input, region) : throw refusal;
        }
        catch (RefusedException refusal)
        {
            if (refusal.IsOutage)
            {
                Unanswered.Enqueue(refusal);
            }

            return null;
        }
    }
}
