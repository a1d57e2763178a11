using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>One deployment of quickstart and one Chromium for all tests in a browser. Each test uses names of its own.</summary>
public class ServedConsole : IAsyncLifetime
{
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public TestDeployment Deployment { get; } = new();

    public Layout Layout => new(Deployment.Dir);

    public ConsoleSettings Settings => new ConsoleFiles(Layout).Read()!;

    public string Quickstart { get; private set; } = "";

    /// <summary>The id of quickstart's cluster.</summary>
    public string Cluster { get; private set; } = "";

    public string Account => Identities(record => record.Accounts[0]);

    protected virtual int Hsms => 1;

    protected virtual string TimeZone => "Asia/Kolkata";

    public virtual async ValueTask InitializeAsync()
    {
        Quickstart = Deployment.Strongroom("quickstart", "--hsms", $"{Hsms}").MustSucceed().Output;
        Cluster = Deployment.Status().GetProperty("hsms")[0].GetProperty("cluster").GetString()!;
        Deployment.Strongroom("console", "login").MustSucceed(); // waits until the console serves
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(
            new()
            {
                ExecutablePath = "/usr/bin/chromium-headless-shell",
                Args = ["--no-proxy-server", "--disable-gpu"],
                Timeout = Tab.MaxWait,
            }
        );
    }

    /// <summary>Opens a browser without cookies.</summary>
    public async Task<Tab> OpenAsync()
    {
        var context = await _browser!.NewContextAsync(
            new()
            {
                BaseURL = Settings.PublicAddress.AbsoluteUri,
                TimezoneId = TimeZone,
                IgnoreHTTPSErrors = true,
                ViewportSize = new() { Width = 1440, Height = 900 },
            }
        );
        context.SetDefaultTimeout(Tab.MaxWait);
        return new Tab(await context.NewPageAsync());
    }

    public async Task<Tab> LogInAsync(string user = "admin")
    {
        var tab = await OpenAsync();
        var id = Identities(record => record.Users.Single(one => one.Name == user).Id);
        await tab.GoAsync(new LoginAddresses(Layout, TimeProvider.System).Create(Settings, id).AbsoluteUri);
        await tab.SubmitAsync("Log in");
        return tab;
    }

    /// <summary>Creates an IAM user with an access key, and returns its ARN.</summary>
    public string AddUser(string name, params string[] actions) => AddUserIn(Account, name, actions);

    /// <summary>Returns a policy that the manual offers for a job.</summary>
    public static UserPolicy PolicyOf(string job) =>
        new("job", File.ReadAllText(Path.Combine(Programs.Repository, "docs", "operate", "policies", $"{job}.json")));

    /// <summary>Creates an IAM user who has only the policy of a job, and returns the name.</summary>
    public string AddPerson(string name, string job)
    {
        AddUser(name);
        Change(all => all.WithPolicy(all.FindUser(Account, name), PolicyOf(job)));
        return name;
    }

    public string AddUserIn(string account, string name, params string[] actions)
    {
        var policy = $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["{{string.Join("\",\"", actions)}}"],"Resource":"*"}]}""";
        Change(record => (record.Accounts.Contains(account) ? record : record.WithAccount(account)).WithUser(account, name, DateTimeOffset.UtcNow));
        Change(record => record.WithKey(record.FindUser(account, name), UniqueId.NewAccessKey(DateTimeOffset.UtcNow)));
        return Change(record => actions.Length == 0 ? record : record.WithPolicy(record.FindUser(account, name), new UserPolicy("test", policy)))
            .FindUser(account, name)
            .Arn;
    }

    public IdentityRecord Change(Func<IdentityRecord, IdentityRecord> change)
    {
        var identities = new EndpointFiles(Layout).Identities;
        return identities.Change(change);
    }

    public T Identities<T>(Func<IdentityRecord, T> read)
    {
        var identities = new EndpointFiles(Layout).Identities;
        return read(identities.Read().Record);
    }

    /// <summary>Calls the KMS at its endpoint with a signed request, as the AWS CLI does.</summary>
    public async Task<JsonNode?> KmsAsync(string user, string operation, JsonObject input)
    {
        var (endpoint, key) = (new EndpointFiles(Layout).Read()!, Identities(record => record.Users.Single(one => one.Name == user).Keys[0]));
        using var kms = new KmsConnection(
            new KmsAccess(new Uri(endpoint.Url), endpoint.Region, key.Id, key.Secret, null, Path.Combine(Layout.Client, "endpoint-ca.crt"))
        );
        return await kms.CallAsync(operation, input, TestContext.Current.CancellationToken) is [_, ..] answer ? JsonNode.Parse(answer) : null;
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_browser is not null)
            {
                await _browser.DisposeAsync();
            }

            _playwright?.Dispose();
        }
        finally
        {
            Deployment.Dispose();
            GC.SuppressFinalize(this);
        }
    }
}

[CollectionDefinition]
public sealed class InBrowser : ICollectionFixture<ServedConsole>;
