using System.Net;
using Microsoft.Playwright;
using Strongroom.Aws.Identities;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InBrowser>]
public sealed class LoginTests(ServedConsole console)
{
    [Fact]
    public async Task Printed_address_logs_in_once_with_a_protected_cookie()
    {
        Assert.Contains($"the web console is at {console.Settings.PublicAddress}", console.Quickstart, StringComparison.Ordinal);
        var address = console.Deployment.Strongroom("console", "login").MustSucceed().Output.Trim();
        await using var tab = await console.OpenAsync();
        using var preview = new HttpPerson(console);
        Assert.Contains("Log in as admin", await preview.GetAsync(new Uri(address).PathAndQuery), StringComparison.Ordinal);
        await tab.GoAsync(address);
        Assert.Empty(await tab.Page.Context.CookiesAsync());
        await tab.CheckAsync("login-once");
        await tab.SubmitAsync("Log in");
        await tab.SeeAsync("HSM operations a minute");
        var cookie = Assert.Single(await tab.Page.Context.CookiesAsync());
        Assert.Equal((true, true, SameSiteAttribute.Lax), (cookie.HttpOnly, cookie.Secure, cookie.SameSite));
        await tab.CheckAsync("overview", alsoDark: true);
        await tab.Page.Keyboard.PressAsync("Tab");
        Assert.Equal("Skip to the content", await tab.TextAsync(":focus"));

        await tab.GoAsync($"data:text/html,<a href='{console.Settings.PublicAddress}keys'>from another site</a>");
        await tab.FollowAsync("from another site");
        Assert.Equal("KMS keys", await tab.TextAsync("h1"));

        await using var second = await console.OpenAsync();
        await second.GoAsync(address);
        await second.SeeAsync("already used");
        Assert.Empty(await second.Page.Context.CookiesAsync());
    }

    [Fact]
    public async Task Every_closed_route_needs_a_session_and_every_form_the_own_origin()
    {
        await using var tab = await console.LogInAsync();
        var cookie = Assert.Single(await tab.Page.Context.CookiesAsync());
        var own = console.Settings.PublicAddress.GetLeftPart(UriPartial.Authority);
        using var http = new HttpClient(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseProxy = false,
                UseCookies = false,
            }
        );
        foreach (var route in Serving.Routes.All.Where(route => route.Access.Kind != Serving.RouteAccess.Guard.Open).Select(MethodAndAddress))
        {
            Assert.Equal(route[0] == "GET" ? HttpStatusCode.SeeOther : HttpStatusCode.Unauthorized, await SendAsync(route, own, "wrong"));

            // Without input, a route may refuse, but it must not fail.
            Assert.True(await SendAsync(route, own, cookie.Value) < HttpStatusCode.InternalServerError, route[1]);
        }

        foreach (var route in Serving.Routes.All.Select(MethodAndAddress).Where(route => route[0] == "POST"))
        {
            Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(route, own + "0", cookie.Value));
            Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(route, null, cookie.Value));
        }

        await tab.SubmitAsync("Log out");
        Assert.Equal(HttpStatusCode.SeeOther, await SendAsync(["GET", "keys"], own, cookie.Value));

        static string[] MethodAndAddress(Serving.ConsoleRoute route) => [route.Method, $"{route.Path}?do={route.Operation}"];

        async Task<HttpStatusCode> SendAsync(string[] route, string? origin, string session)
        {
            using var request = new HttpRequestMessage(new HttpMethod(route[0]), $"{own}/{route[1]}")
            {
                Headers = { { "Cookie", $"{cookie.Name}={session}" } },
            };
            request.Headers.TryAddWithoutValidation("Origin", origin);
            using var response = await http.SendAsync(request, TestContext.Current.CancellationToken);
            Assert.StartsWith(
                "default-src 'none'; script-src 'self';",
                response.Headers.GetValues("Content-Security-Policy").Single(),
                StringComparison.Ordinal
            );
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task Refused_login_names_the_user_in_the_activity()
    {
        console.AddUser("guessed");
        using var stranger = new HttpPerson(console);
        Assert.Equal(HttpStatusCode.BadRequest, (await stranger.PostAsync("login", "user=guessed&password=a&code=1")).Status);
        using var admin = await HttpPerson.LogInAsync(console);
        await admin.GetUntilAsync("activity/export?show=refused", events => events.Contains("user/guessed\",\"ConsoleLogin", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Form_keeps_its_text_while_the_user_logs_in_again_with_password_and_code()
    {
        console.AddUser("dora", "kms:*");
        await using var tab = await console.LogInAsync("dora");
        await tab.FollowAsync("dora");
        await tab.CheckAsync("account", alsoDark: true);
        var bits = string.Concat(
            (await tab.TextAsync("form dd code")).Select(letter => $"{"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".IndexOf(letter, StringComparison.Ordinal):b5}")
        );
        byte[] key = [.. bits.Chunk(8).Select(eight => Convert.ToByte(new string(eight), 2))];
        await tab.FillAsync(
            ("New password", "a long password"),
            ("Repeat", "a long password"),
            ("Code", Totp.CodeOf(key, Totp.StepOf(DateTimeOffset.UtcNow) + 1))
        );
        await tab.SubmitAsync("Save login");

        // The code that set up the login can't be used again. Setting the same login at an earlier time saves waiting for the next code.
        var (past, id) = (new TestClock(DateTimeOffset.UtcNow.AddHours(-1)), console.Identities(record => record.FindUser(console.Account, "dora").Id));
        var passwords = new PasswordLogins(console.Layout, past);
        Assert.True(passwords.Has(id));
        passwords.Set(id, "a long password", key, Totp.CodeOf(key, Totp.StepOf(past.Now)));

        await tab.GoAsync("keys/new");
        await tab.FillAsync(("Description", "typed before the end"));
        await tab.Page.EvaluateAsync("fetch('logout', { method: 'POST' }).then(() => 0)");
        await tab.PressAsync("Create key");
        await tab.SeeAsync("Your session has ended");

        var login = new Tab(await tab.Page.Context.NewPageAsync());
        await login.GoAsync("keys?text=wanted");
        await login.CheckAsync("login");
        await login.FillAsync(("User", "dora"), ("Password", "a wrong password"), ("Code", "000000"));
        await login.PressAsync("Log in");
        await login.SeeAsync("The user, the password or the code is wrong");
        await login.FillAsync(("Password", "a long password"), ("Code", Totp.CodeOf(key, Totp.StepOf(DateTimeOffset.UtcNow) + 1)));
        await login.SubmitAsync("Log in");
        Assert.EndsWith("/keys?text=wanted", login.Page.Url, StringComparison.Ordinal);
        await login.Page.CloseAsync();

        await tab.SubmitAsync("Create key");
        await tab.SeeAsync("typed before the end");
        console.Change(record => record.WithoutUser(record.FindUser(console.Account, "dora")));
        await tab.Page.ReloadAsync();
        Assert.Equal("Log in", await tab.TextAsync("h1"));
    }
}
