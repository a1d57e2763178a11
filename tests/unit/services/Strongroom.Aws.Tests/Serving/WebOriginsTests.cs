using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Serving;

public sealed class WebOriginsTests(ServedApi api)
{
    private const string Asked = "authorization,content-type,x-amz-date,x-amz-target";
    private static readonly HttpClient Http = new();

    [Theory]
    [InlineData("OPTIONS", "https://app.example", 200, true)]
    [InlineData("OPTIONS", "https://app.example.other.example", 403, false)]
    [InlineData("OPTIONS", "http://app.example", 403, false)]
    [InlineData("OPTIONS", "null", 403, false)]
    [InlineData("POST", "https://app.example", 403, true)] // the page can read the error, but still needs a signature
    [InlineData("POST", "https://other.example", 403, false)]
    public async Task Only_pages_of_allowed_origins_get_permission(string method, string origin, int status, bool isAllowed)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), api.Url)
        {
            Headers =
            {
                { "Origin", origin },
                { "Access-Control-Request-Method", "POST" },
                { "Access-Control-Request-Headers", Asked },
            },
        };
        using var answer = await Http.SendAsync(request, TestContext.Current.CancellationToken);
        string? Header(string name) => answer.Headers.TryGetValues(name, out var values) ? values.Single() : null;

        Assert.Equal((status, isAllowed ? origin : null), ((int)answer.StatusCode, Header("Access-Control-Allow-Origin")));
        Assert.Equal(status == 200 ? Asked : null, Header("Access-Control-Allow-Headers"));
        Assert.Null(Header("Access-Control-Allow-Credentials"));
    }

    [Theory]
    [InlineData("https://App.Example:443/", "https://app.example")]
    [InlineData("http://[::1]:3000", "http://[::1]:3000")]
    [InlineData("*", "*")]
    [InlineData("app.example", null)]
    [InlineData("https://app.example/page", null)]
    [InlineData("https://*.example", null)]
    [InlineData("file:///", null)]
    public void Parse_returns_an_origin_as_browsers_send_it(string text, string? origin) => Assert.Equal(origin, WebOrigins.Parse(text));
}
