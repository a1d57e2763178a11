using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Strongroom.Client;
using Strongroom.Client.Keys;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

/// <summary>The package Strongroom.AspNetCore, and what a host sees of the key store. The applications use only the second HSM.</summary>
[SystemTest(Needs.Processes)]
public sealed partial class HostingTests(TwoHsms hsms) : IClassFixture<TwoHsms>, ILoggerProvider, ILogger
{
    private readonly TestFolder _folder = new();
    private readonly ConcurrentQueue<string> _logged = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private TestCluster.Node Used => hsms.Cluster.Nodes[1];

    [Fact]
    public async Task Cookies_survive_a_restart_and_an_outage_during_the_first_use_of_their_key()
    {
        var user = await hsms.AddUserAsync();
        string cookie;
        using (var first = Start($"User={user}", $"Password={TwoHsms.Password}"))
        {
            cookie = first.GetDataProtector("cookies").Protect("ana");
            Assert.DoesNotContain("<masterKey", File.ReadAllText(Assert.Single(Directory.GetFiles(_folder.Path, "key-*.xml"))), StringComparison.Ordinal);
            first.GetRequiredService<IKeyManager>().CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90));
        }

        using var second = Start($"User={user}", $"Password={TwoHsms.Password}");
        var protector = second.GetDataProtector("cookies");
        protector.Protect("with the newer key");
        var aes = await second.GetRequiredService<HsmKeyStore>().GetAesGcmAsync("cookies", Cancel);
        await hsms.Cluster.StopAsync(Used);
        try
        {
            Assert.ThrowsAny<CryptographicException>(() => protector.Unprotect(cookie));
            Assert.IsType<HsmUnreachableException>(Assert.Throws<HsmKeyUnavailableException>(() => aes.Decrypt(new byte[40])).InnerException);
            Assert.Throws<HsmKeyUnavailableException>(() =>
                second.GetRequiredService<IKeyManager>().CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90))
            );
            Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(second)).Status);
            Assert.Contains(_logged, line => line.StartsWith("Cannot connect to an HSM", StringComparison.Ordinal));
        }
        finally
        {
            await hsms.Cluster.StartAsync(Used);
        }

        await Waiting.UntilAsync(() => Record.Exception(() => protector.Unprotect(cookie)) is null);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(second)).Status);
    }

    [Fact]
    public async Task Replica_learns_of_the_key_of_another_one_without_seeing_its_cookies()
    {
        string[] settings = [$"User={await hsms.AddUserAsync()}", $"Password={TwoHsms.Password}"];
        using ServiceProvider first = Start(settings),
            second = Start(settings);
        var ring = first.GetRequiredService<Microsoft.AspNetCore.DataProtection.KeyManagement.Internal.IKeyRingProvider>();
        ring.GetCurrentKeyRing();

        for (var change = 0; change < 2; change++)
        {
            var key = second.GetRequiredService<IKeyManager>().CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90));
            await Waiting.UntilAsync(() => ring.GetCurrentKeyRing().GetAuthenticatedEncryptorByKeyId(key.KeyId, out _) is not null);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData(null)]
    public async Task Missing_label_deletes_and_creates_nothing(string? label)
    {
        await using var keys = await hsms.OpenAsync(await hsms.AddUserAsync());
        await Assert.ThrowsAnyAsync<ArgumentException>(() => keys.DeleteAsync(label!, Cancel));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => keys.DeleteKeyAsync(label!, HsmKeyKind.Aes, Cancel));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => keys.GetOrCreateAesGcmAsync(label!, Cancel));
    }

    [Fact]
    public async Task Call_fails_when_all_HSMs_have_been_silent_for_the_time_to_reach_one()
    {
        var user = await hsms.AddUserAsync();
        var options = hsms.Cluster.Options(Used) with { FollowCluster = false, ReachWithin = TimeSpan.FromSeconds(5), AnswerWithin = TimeSpan.FromHours(1) };
        await using var keys = await HsmKeyStore.OpenAsync(options, user, TwoHsms.Password, Cancel);
        var aes = await keys.CreateAesGcmAsync("data", Cancel);
        await hsms.Cluster.SuspendAsync(Used);
        try
        {
            await Assert.ThrowsAsync<HsmKeyUnavailableException>(() =>
                aes.EncryptAsync(new byte[1], default, Cancel).WaitAsync(TimeSpan.FromMinutes(2), Cancel)
            );
        }
        finally
        {
            Used.Process!.Signal("CONT");
        }

        await Waiting.UntilAsync(() => Record.Exception(() => aes.Encrypt(new byte[1])) is null);
    }

    [Fact]
    public async Task New_password_is_read_and_the_old_one_is_tried_once()
    {
        var user = await hsms.AddUserAsync();
        File.WriteAllText(_folder.File("password"), TwoHsms.Password + "\n");
        using var services = Start($"User={user}", $"PasswordFile={_folder.File("password")}");
        var aes = await services.GetRequiredService<HsmKeyStore>().GetOrCreateAesGcmAsync("data", Cancel);
        await hsms.AsAdminAsync(admin => admin.ChangePasswordAsync(user, Role.CryptoUser, "another password"u8.ToArray(), Cancel));
        await Waiting.UntilAsync(() => Record.Exception(() => aes.Encrypt(new byte[1])) is not null);

        // More calls than a program can have sessions.
        Assert.All(Enumerable.Range(0, 4200), _ =>
            Assert.Contains("password", Assert.Throws<HsmKeyRefusedException>(() => aes.Encrypt(new byte[1])).Message, StringComparison.Ordinal)
        );
        Assert.Contains("password", (await CheckAsync(services)).Description, StringComparison.Ordinal);
        Assert.Single(_logged, line => line.Contains("cannot log in", StringComparison.Ordinal));

        File.WriteAllText(_folder.File("password"), "");
        await Waiting.UntilAsync(() => Record.Exception(() => aes.Encrypt(new byte[1])) is HsmKeyUnavailableException);
        File.WriteAllText(_folder.File("password"), "another password");
        await Waiting.UntilAsync(() => Record.Exception(() => aes.Encrypt(new byte[1])) is null);
    }

    [Fact]
    public async Task Wrong_password_counts_once_and_works_when_it_has_become_right()
    {
        var user = await hsms.AddUserAsync();
        var (clock, logins) = (new TestClock(), await RefusedLoginsAsync());
        await using var login = new StandingLogin(hsms.Cluster.Client(Used), user, _ => new("a later password"u8.ToArray())) { Time = clock };
        await Waiting.UntilAsync(async () =>
        {
            clock.Advance(TimeSpan.FromHours(1));
            Assert.Contains(
                "password is wrong",
                (await Assert.ThrowsAsync<HsmRefusedException>(() => login.GetSettingsAsync(Cancel))).Cause,
                StringComparison.Ordinal
            );
            return await RefusedLoginsAsync() >= logins + 5;
        });
        await hsms.AsAdminAsync(async admin => Assert.False((await admin.ListUsersAsync(Cancel)).Single(one => one.Name == user).Locked));

        await hsms.AsAdminAsync(admin => admin.ChangePasswordAsync(user, Role.CryptoUser, "a later password"u8.ToArray(), Cancel));
        await Waiting.UntilAsync(async () =>
        {
            clock.Advance(TimeSpan.FromHours(1));
            return await Record.ExceptionAsync(() => login.GetSettingsAsync(Cancel)) is null;
        });

        async Task<int> RefusedLoginsAsync()
        {
            using var http = new HttpClient();
            var metrics = await http.GetStringAsync(new Uri($"http://{Used.EndPoint.Address}:9223/metrics"), Cancel);
            return int.Parse(
                metrics.Split("strongroom_logins_total{result=\"refused\"} ")[1].Split('\n')[0],
                System.Globalization.CultureInfo.InvariantCulture
            );
        }
    }

    [Fact]
    public async Task Wrong_passwords_are_not_counted_again_after_a_correct_login()
    {
        var user = await hsms.AddUserAsync();
        await using var client = hsms.Cluster.Client(hsms.Cluster.Nodes[0]);
        foreach (var isFirst in new[] { true, false })
        {
            for (var request = 1_000_001UL; request <= 1_000_005; request++)
            {
                await Assert.ThrowsAsync<HsmRefusedException>(() => client.LoginAsync(user, "an old password"u8.ToArray(), request));
                if (isFirst || request == 1_000_005)
                {
                    await (await hsms.OpenAsync(user)).DisposeAsync();
                }
            }
        }
    }

    [Fact]
    public async Task Each_kind_of_call_logs_in_again()
    {
        var user = await hsms.AddUserAsync();
        await using var keys = await hsms.OpenAsync(user);
        using var key = await keys.CreateECDsaAsync("key", ECCurve.NamedCurves.nistP256, Cancel);
        Func<Task>[] calls =
        [
            () => Assert.ThrowsAsync<KeyNotFoundException>(() => keys.GetCertificateAsync(key, Cancel)),
            () => key.SignHashAsync(new byte[32], Cancel),
            () => keys.CheckAsync(Cancel),
            () => keys.GetECDsaAsync("key", Cancel),
            async () => Assert.Single(await keys.ListAsync(Cancel)),
            () => keys.CreateAesGcmAsync("key", Cancel),
            () => keys.DeleteKeyAsync("key", HsmKeyKind.Aes, Cancel),
        ];
        foreach (var call in calls)
        {
            await hsms.AsAdminAsync(admin => admin.ChangePasswordAsync(user, Role.CryptoUser, TestCluster.UserPassword, Cancel));
            await call();
        }
    }

    [Theory]
    [InlineData("Set Strongroom:User", "Password=x")]
    [InlineData("exactly one of", "User=app")]
    [InlineData("exactly one of", "User=app", "Password=x", "PasswordFile=x")]
    [InlineData("this file does not exist", "User=app", "PasswordFile=absent")]
    [InlineData("Unknown setting Strongroom:Pasword", "User=app", "Pasword=x")]
    [InlineData("Run configure-pkcs11", "User=app", "Password=x", "ConfigurationFile=absent")]
    [InlineData("with the id other", "User=app", "Password=x", "Cluster=other")]
    public async Task Wrong_setting_stops_the_start_and_is_named(string cause, params string[] settings)
    {
        using var services = Start(settings);
        var validator = services.GetRequiredService<Microsoft.Extensions.Options.IAsyncStartupValidator>();
        var failure = await Record.ExceptionAsync(() => validator.ValidateAsync(TestContext.Current.CancellationToken));
        Assert.Contains(cause, failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Store_can_be_disposed_twice_and_its_keys_then_say_so()
    {
        var keys = await hsms.OpenAsync(await hsms.AddUserAsync());
        var aes = await keys.CreateAesGcmAsync("data", Cancel);
        await keys.DisposeAsync();
        await keys.DisposeAsync();
        keys.Dispose();
        Assert.Throws<ObjectDisposedException>(() => aes.Encrypt(new byte[1]));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => keys.ListAsync(Cancel));
    }

    [Fact]
    public async Task Calls_have_a_span_and_a_duration_and_continue_outside_the_clients_threads()
    {
        var user = await hsms.AddUserAsync();
        ConcurrentQueue<string> spans = new(),
            measured = new();
        using var tracing = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Strongroom.Client",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = span => spans.Enqueue($"{span.GetTagItem("strongroom.key.label")} {span.OperationName} {span.Status}"),
        };
        ActivitySource.AddActivityListener(tracing);
        using var metering = new MeterListener { InstrumentPublished = (instrument, listener) => listener.EnableMeasurementEvents(instrument) };
        metering.SetMeasurementEventCallback<double>((instrument, _, tags, _) => measured.Enqueue($"{instrument.Name} {string.Join(' ', tags.ToArray())}"));
        metering.Start();

        await using var keys = await hsms.OpenAsync(user);
        var aes = await keys.CreateAesGcmAsync(user, Cancel);
        Assert.Null(Activity.Current);
        Assert.NotEqual(
            "Strongroom",
            await aes.EncryptAsync(new byte[1], default, Cancel)
                .ContinueWith(_ => Thread.CurrentThread.Name, Cancel, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default)
        );
        Assert.Throws<AuthenticationTagMismatchException>(() => aes.Decrypt(new byte[3]));
        Assert.Equal(
            [$"{user} Create Unset", $"{user} Encrypt Unset", $"{user} Decrypt Error"],
            spans.Where(span => span.StartsWith(user, StringComparison.Ordinal))
        );
        Assert.Contains(
            $"strongroom.client.operation.duration [strongroom.operation, Decrypt] [error.type, {typeof(AuthenticationTagMismatchException)}]",
            measured
        );
    }

    public void Dispose() => _folder.Dispose();

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _logged.Enqueue(formatter(state, exception));

    private static async Task<HealthReportEntry> CheckAsync(IServiceProvider services) =>
        (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel)).Entries["strongroom"];

    private ServiceProvider Start(params string[] settings)
    {
        File.WriteAllText(_folder.File("ca.crt"), hsms.Cluster.Customer.Pem);
        File.WriteAllText(
            _folder.File("cluster.json"),
            $$"""{"clusters":[{"ca_file":"{{_folder.File("ca.crt")}}","hsms":[{"address":"{{Used.EndPoint.Address}}"}]}]}"""
        );
        var configuration = new ConfigurationBuilder()
            .AddCommandLine([.. settings.Prepend($"ConfigurationFile={_folder.File("cluster.json")}").Select(setting => $"Strongroom:{setting}")])
            .Build();
        var services = new ServiceCollection().AddSingleton<IConfiguration>(configuration).AddLogging(logging => logging.AddProvider(this));
        services.AddStrongroom(options => options.ConfigureClient = client => client with { FollowCluster = false, TriesAgain = false });
        services.AddDataProtection().PersistKeysToFileSystem(new(_folder.Path)).ProtectKeysWithStrongroom("cookies");
        services.AddHealthChecks().AddStrongroom();
        return services.BuildServiceProvider();
    }
}
