using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>A session without a browser, for tests that send many requests, or forms that no page offers to the person.</summary>
public sealed class HttpPerson : IDisposable
{
    private readonly HttpClient _http;

    /// <summary>Without a session.</summary>
    public HttpPerson(ServedConsole console)
    {
        _http = new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseProxy = false,
                UseCookies = false,
            }
        )
        {
            BaseAddress = console.Settings.PublicAddress,
        };
        _http.DefaultRequestHeaders.Add("Origin", console.Settings.PublicAddress.GetLeftPart(UriPartial.Authority));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<HttpPerson> LogInAsync(ServedConsole console, string user = "admin")
    {
        var (person, id) = (new HttpPerson(console), console.Identities(record => record.Users.Single(one => one.Name == user).Id));
        var address = new LoginAddresses(console.Layout, TimeProvider.System).Create(console.Settings, id);
        using var form = new StringContent(address.Query[1..], Encoding.UTF8, "application/x-www-form-urlencoded");
        using var answer = await person._http.PostAsync(new Uri("login/once", UriKind.Relative), form, Cancel);
        person._http.DefaultRequestHeaders.Add("Cookie", answer.Headers.GetValues("Set-Cookie").Single().Split(';')[0]);
        Assert.Equal(HttpStatusCode.OK, (await person.PostAsync("stay")).Status);
        return person;
    }

    public static string OutcomeOf(JsonNode logged) => $"{logged["eventName"]} {logged["errorCode"] ?? "OK"}";

    public async Task<string> GetAsync(string address)
    {
        using var answer = await _http.GetAsync(new Uri(address, UriKind.Relative), Cancel);
        return await answer.Content.ReadAsStringAsync(Cancel);
    }

    public Task GetUntilAsync(string address, Func<string, bool> isAwaited) =>
        Task.Run(() => Waiting.Until(() => isAwaited(GetAsync(address).GetAwaiter().GetResult()), address), Cancel);

    /// <returns>Next is the address to which the browser goes after a success, or else the text.</returns>
    public async Task<(HttpStatusCode Status, string Next)> PostAsync(string address, string form = "")
    {
        using var content = new StringContent(form, Encoding.UTF8, "application/x-www-form-urlencoded");
        using var answer = await _http.PostAsync(new Uri(address, UriKind.Relative), content, Cancel);
        return (
            answer.StatusCode,
            answer.Headers.TryGetValues("Console-Location", out var next) ? next.Single() : await answer.Content.ReadAsStringAsync(Cancel)
        );
    }

    /// <summary>Returns the events of an IAM user, oldest first.</summary>
    public async Task<JsonNode[]> EventsAsync(string user) =>
        [
            .. (await GetAsync($"activity/export?user=user/{user}&show=all&format=json"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Reverse()
                .Select(line => JsonNode.Parse(line)!),
        ];

    public void Dispose() => _http.Dispose();
}
